import { shallowRef, watch } from 'vue'
import type { Frame, Place, Spot } from './geo'
import { SCALES, around, place, spot } from './geo'
import { usePlot } from './store'

/** The part of the ground that the plot shows. Until somebody moves it, it keeps everything in sight, or the given places. */
export function useFrame(wanted: () => Place[] | undefined = () => undefined) {
  const plot = usePlot()
  /** Shallow, because its fields are read for each of thousands of units. */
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
  function zoom(by: number, at: Spot = { x: frame.value.width / 2, y: frame.value.height / 2 }): void {
    const held = place(frame.value, at)
    const next = { ...frame.value, scale: Math.min(SCALES.most, Math.max(SCALES.least, frame.value.scale * by)) }
    const gone = spot(next, held)
    move({ ...next, centre: place(next, { x: next.width / 2 + gone.x - at.x, y: next.height / 2 + gone.y - at.y }) })
  }
  function shift(x: number, y: number): void {
    move({ ...frame.value, centre: place(frame.value, { x: frame.value.width / 2 - x, y: frame.value.height / 2 - y }) })
  }
  /** Whether a position is in the picture, at least this many pixels from its edge. */
  function inSight(p: Place, margin = 0): boolean {
    const { x, y } = spot(frame.value, p)
    return x >= margin && y >= margin && x <= frame.value.width - margin && y <= frame.value.height - margin
  }

  let shown = 0
  watch(() => plot.points, (now) => {
    if (!moved && (now.length !== shown || !now.every((p) => inSight(p.at)))) fit()
    shown = now.length
  })
  watch([() => plot.drawings.size, wanted], () => { if (!moved) fit() })
  watch(() => plot.region, (r) => { if (r?.length) { move(framing(r)); plot.region = undefined } })
  // A typed position may be far from all others.
  watch(() => plot.chosen, (c) => { if (c && !c.id && !inSight(c.at)) move(framing([...plot.points.map((p) => p.at), c.at])) })
  // The point may have been selected elsewhere.
  watch(() => plot.selected, (id) => {
    const p = plot.points.find((x) => x.id === id)
    if (p && !inSight(p.at, 30)) move({ ...frame.value, centre: p.at })
  })
  return { frame, framing, move, fit, resize, zoom, shift }
}
