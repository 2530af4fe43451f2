import type { Camera } from './camera'
import type { Place, Spot } from './geo'
import { place } from './geo'

/** A press that moves less than this is a click. */
const DRAG_PX = 5
const KEY_STEP_PX = 80
/** A notch of a mouse wheel reports about 100 pixels, or 3 lines, and zooms by half a level. */
const WHEEL = { pixels: 200, lines: 6 }

/** What a map's owner does with the pointer. */
export interface Hands {
  /** While this is true, a drag draws and doesn't move the map. */
  draws: () => boolean
  pick: (at: Place) => void
  stroke: (from: Place, to: Place, done: boolean) => void
}

const apart = (a: Spot, b: Spot) => Math.hypot(a.x - b.x, a.y - b.y)
export function spotOf(e: MouseEvent): Spot {
  const box = (e.currentTarget as Element).getBoundingClientRect()
  return { x: e.clientX - box.left, y: e.clientY - box.top }
}

/** The event handlers that move a map by mouse, fingers and keys. */
export function gestures(camera: Camera, hands: Hands) {
  const pointers = new Map<number, Spot>()
  let press = { at: { x: 0, y: 0 }, dragged: false, onButton: false }
  const placeAt = (s: Spot) => place(camera.frame.value, s)

  function pointerdown(e: PointerEvent): void {
    if (e.button) return
    if (e.isPrimary) pointers.clear()
    pointers.set(e.pointerId, spotOf(e))
    press = { at: spotOf(e), dragged: pointers.size > 1, onButton: !!(e.target as Element).closest('[data-moves]') }
  }
  function pointermove(e: PointerEvent): void {
    const before = pointers.get(e.pointerId)
    if (!before || !e.buttons) return
    const at = spotOf(e)
    if (!press.dragged && apart(at, press.at) < DRAG_PX) return
    // Only a drag captures the pointer, since a marker would lose its click.
    if (!press.dragged) (e.currentTarget as Element).setPointerCapture(e.pointerId)
    press.dragged = true
    pointers.set(e.pointerId, at)
    const otherFinger = [...pointers.values()].find((s) => s !== at)
    if (otherFinger) {
      camera.zoom(Math.log2((apart(at, otherFinger) + 1) / (apart(before, otherFinger) + 1)), otherFinger)
    } else if (hands.draws()) hands.stroke(placeAt(press.at), placeAt(at), false)
    else camera.shift(at.x - before.x, at.y - before.y)
  }
  function pointerup(e: PointerEvent): void {
    if (!pointers.delete(e.pointerId)) return
    if (!press.dragged && !press.onButton) hands.pick(placeAt(spotOf(e)))
    else if (press.dragged && hands.draws()) hands.stroke(placeAt(press.at), placeAt(spotOf(e)), true)
  }
  function wheel(e: WheelEvent): void {
    e.preventDefault()
    camera.zoom(-e.deltaY / (e.deltaMode ? WHEEL.lines : WHEEL.pixels), spotOf(e))
  }
  const keys: Record<string, (() => void) | undefined> = {
    '+': () => camera.zoom(1), '=': () => camera.zoom(1), '-': () => camera.zoom(-1), 0: camera.fit,
    ArrowLeft: () => camera.shift(KEY_STEP_PX, 0), ArrowRight: () => camera.shift(-KEY_STEP_PX, 0),
    ArrowUp: () => camera.shift(0, KEY_STEP_PX), ArrowDown: () => camera.shift(0, -KEY_STEP_PX),
    Enter: () => hands.pick(camera.frame.value.centre),
  }
  function keydown(e: KeyboardEvent): void {
    const action = keys[e.key]
    if (!action || e.altKey || e.ctrlKey || (e.key === 'Enter' && e.target !== e.currentTarget)) return
    e.preventDefault()
    action()
  }
  return { pointerdown, pointermove, pointerup, pointercancel: () => pointers.clear(), wheel, keydown }
}
