import { shallowRef, watch } from 'vue'
import type { Frame, Place, Spot } from './geo'
import { SCALES, around, place, spot } from './geo'
import { usePlot } from './store'

// A Place is on the ground, and a Spot on the screen. `spot` and `place` convert between them.

/** The part of the ground that the plot shows. Until somebody moves it, it keeps everything in sight, or the given places. */
export function useFrame(wanted: () => Place[] | undefined = () => undefined) {
  const plot = usePlot()
  /** At first the whole of China. Shallow, because its fields are read for each of thousands of units. */
  const frame = shallowRef<Frame>({ centre: { lat: 35, lon: 105 }, scale: SCALES.most, width: 800, height: 500 })
  let moved = false

  function move(to: Frame): void { frame.value = to; moved = true }
  const framing = (places: Place[]): Frame => around(places, frame.value.width, frame.value.height)
  function fit(): void {
    moved = false
    const all = () => (plot.points.length ? plot.points.map((p) => p.at) : [...plot.drawings.values()].flat())
    frame.value = framing(wanted()?.length ? wanted()! : all())
  }
  function resize(width: number, height: number): void {
    frame.value = { ...frame.value, width, height }
    if (!moved) fit()
  }
  /** Zooms around a spot, which keeps its place on the screen. */
  function zoom(factor: number, at: Spot = { x: frame.value.width / 2, y: frame.value.height / 2 }): void {
    const anchor = place(frame.value, at)
    const next = { ...frame.value, scale: Math.min(SCALES.most, Math.max(SCALES.least, frame.value.scale * factor)) }
    const anchorAfterZoom = spot(next, anchor)
    move({ ...next, centre: place(next, { x: next.width / 2 + anchorAfterZoom.x - at.x, y: next.height / 2 + anchorAfterZoom.y - at.y }) })
  }
  function shift(x: number, y: number): void {
    move({ ...frame.value, centre: place(frame.value, { x: frame.value.width / 2 - x, y: frame.value.height / 2 - y }) })
  }
  /** Whether a location is in view, at least `margin` pixels from the edge. */
  function inSight(p: Place, margin = 0): boolean {
    const { x, y } = spot(frame.value, p)
    return x >= margin && y >= margin && x <= frame.value.width - margin && y <= frame.value.height - margin
  }

  let pointCount = 0
  watch(() => plot.points, (now) => {
    if (!moved && (now.length !== pointCount || !now.every((p) => inSight(p.at)))) fit()
    pointCount = now.length
  })
  watch([() => plot.drawings.size, wanted], () => { if (!moved) fit() })
  watch(() => plot.region, (r) => { if (r?.length) { move(framing(r)); plot.region = undefined } })
  // An origin of measurements without an ID is bare coordinates, which may be far from all points.
  watch(() => plot.chosen, (c) => { if (c && !c.id && !inSight(c.at)) move(framing([...plot.points.map((p) => p.at), c.at])) })
  // The point may have been selected elsewhere.
  watch(() => plot.selected, (id) => {
    const p = plot.points.find((x) => x.id === id)
    if (p && !inSight(p.at, 30)) move({ ...frame.value, centre: p.at })
  })
  return { frame, framing, move, fit, resize, zoom, shift }
}
