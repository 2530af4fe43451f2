import type { Drawing } from './drawing'
import { boundsOf } from './drawing'
import type { Frame, Spot } from './geo'
import { place, spot } from './geo'

/**
 * Values from the page's styles, which a worker can't read. `ratio` is device pixels per CSS pixel, and `size`
 * the font size. `area`, `line` and `name` are colours.
 */
export interface Look { ratio: number; size: number; font: string; area: string; line: string; name: string }
export type Canvas = OffscreenCanvas | HTMLCanvasElement
/** Long paths are split, because the time for one stroke grows faster than its number of points. */
const POINTS_PER_STROKE = 5000
const DOT = 3 // pixels
const METRES_PER_DEGREE = 111e3 // of latitude
/** The room that each label reserves, in pixels. */
const LABEL = { width: 70, height: 20 }

/**
 * Paints the drawings as a quiet background: dim outlines for areas, lines for roads and rivers. Anything out
 * of sight or smaller than a pixel is skipped.
 */
export function paint(canvas: Canvas, f: Frame, drawings: Drawing[], look: Look): void {
  canvas.width = Math.round(f.width * look.ratio)
  canvas.height = Math.round(f.height * look.ratio)
  const ctx = canvas.getContext('2d') as CanvasRenderingContext2D | null
  if (!ctx) return
  ctx.scale(look.ratio, look.ratio)
  // `place` gives the location under a point on the screen, and `spot` does the reverse.
  const [southWest, northEast] = [place(f, { x: 0, y: f.height }), place(f, { x: f.width, y: 0 })]
  const pixelDegrees = f.scale / METRES_PER_DEGREE // f.scale is in metres per pixel
  const isVisible = (l: Float64Array) => {
    const b = boundsOf(l)
    const inFrame = b.w <= northEast.lon && b.e >= southWest.lon && b.s <= northEast.lat && b.n >= southWest.lat
    return inFrame && (b.e - b.w > pixelDegrees || b.n - b.s > pixelDegrees)
  }
  // The projection is linear: kx and ky are pixels per degree. ky is negative, since y grows southwards.
  const zero = spot(f, { lat: 0, lon: 0 })
  const one = spot(f, { lat: 1, lon: 1 })
  const [kx, ky] = [one.x - zero.x, one.y - zero.y]
  let points = 0
  /** Adds a line to the path. Its numbers alternate between longitude and latitude. */
  const trace = (l: Float64Array) => {
    let [x, y] = [zero.x + l[0] * kx, zero.y + l[1] * ky]
    ctx.moveTo(x, y)
    for (let i = 2; i < l.length; i += 2) {
      const [u, v] = [zero.x + l[i] * kx, zero.y + l[i + 1] * ky]
      const isLast = i >= l.length - 2
      const withinAPixel = Math.abs(u - x) + Math.abs(v - y) < 1
      if (!isLast && withinAPixel) continue
      ctx.lineTo(u, v);
      [x, y] = [u, v]
      points++
      if (points % POINTS_PER_STROKE !== 0) continue
      ctx.stroke()
      ctx.beginPath()
      ctx.moveTo(x, y)
    }
  }
  const stroke = (lines: Float64Array[], colour: string, width: number) => {
    ctx.strokeStyle = colour
    ctx.lineWidth = width
    ctx.beginPath()
    for (const l of lines) if (l.length >= 4 && isVisible(l)) trace(l) // 4 numbers are two points
    ctx.stroke()
  }
  ctx.lineJoin = 'round'
  for (const d of drawings) stroke(d.areas, look.area, 1.2)
  for (const d of drawings) stroke(d.lines, look.line, 1.6)
  ctx.fillStyle = look.name
  // At most one dot is painted in each square of DOT × DOT pixels.
  const columns = Math.ceil(f.width / DOT) + 1
  const dotted = new Uint8Array(columns * (Math.ceil(f.height / DOT) + 1))
  for (const { dots: l } of drawings) {
    for (let i = 0; i < l.length; i += 2) {
      const [x, y] = [zero.x + l[i] * kx, zero.y + l[i + 1] * ky]
      if (x < 0 || y < 0 || x > f.width || y > f.height) continue
      const at = Math.floor(y / DOT) * columns + Math.floor(x / DOT)
      if (!dotted[at]) ctx.fillRect(x - DOT / 2, y - DOT / 2, DOT, DOT)
      dotted[at] = 1
    }
  }
  ctx.font = `${look.size * 0.85}px ${look.font}`
  ctx.textAlign = 'center'
  const reserve = labelSpace(f, LABEL.width, LABEL.height)
  const namedLines = new Set<string>() // each piece of a road has its name, which is painted only once
  for (const n of drawings.flatMap((d) => d.names)) {
    const shapePixels = n.wide * -ky // n.wide is the extent of the named shape in degrees
    const narrowerThanName = n.of !== 'dot' && shapePixels < look.size * (n.text.length + 1)
    if (narrowerThanName || namedLines.has(n.text)) continue
    const s = spot(f, n.at)
    if (!reserve(s)) continue
    if (n.of === 'line') namedLines.add(n.text)
    ctx.fillText(n.text, s.x, s.y + (n.of === 'dot' ? 18 : 5)) // below a dot, centred on other shapes
  }
}

/** Returns a function that reserves room for a label at a spot, or returns false if there is none. */
function labelSpace(f: Frame, wide: number, high: number): (s: Spot) => boolean {
  // The screen is a grid of label-sized cells with a border of one cell. A label can only collide with those
  // in its own cell and the eight around it.
  const columns = Math.ceil(f.width / wide) + 2
  const taken: (Spot | undefined)[] = new Array<Spot | undefined>(columns * (Math.ceil(f.height / high) + 2))
  const around = [-columns - 1, -columns, 1 - columns, -1, 0, 1, columns - 1, columns, columns + 1]
  return (s) => {
    if (!(s.x >= 0 && s.y >= 0 && s.x <= f.width && s.y <= f.height)) return false
    const at = (Math.floor(s.y / high) + 1) * columns + Math.floor(s.x / wide) + 1
    const collides = around.some((offset) => {
      const other = taken[at + offset]
      return !!other && Math.abs(other.x - s.x) < wide && Math.abs(other.y - s.y) < high
    })
    if (collides) return false
    taken[at] = s
    return true
  }
}
