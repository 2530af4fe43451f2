import type { BaseMap } from '../../wire/types'
import type { Frame } from '../geo'
import { spot, worldCorner, worldPixels } from '../geo'
import type { Label } from '../lettering'
import type { Decoded, Part } from './decode'
import { EXTENT } from './decode'
import type { Look } from './rules'
import { coverZoom, covers, widthAt } from './rules'
import type { Cell, Tile } from './tiles'

// Paints base maps on a canvas, for browsers without WebGL2 and computers without a graphics card.

export interface Sheet { map: BaseMap; cells: Cell[] }
type Pen = CanvasRenderingContext2D

/** A tile's square on the screen. Its edges are whole pixels, or seams would show. */
function squareOf(f: Frame, { z, x, y }: Tile): [x: number, y: number, width: number, height: number] {
  const [corner, size] = [worldCorner(f), worldPixels(f.zoom) / 2 ** z]
  const [left, top] = [Math.round(corner.x + x * size), Math.round(corner.y + y * size)]
  return [left, top, Math.round(corner.x + (x + 1) * size) - left, Math.round(corner.y + (y + 1) * size) - top]
}

function cover(pen: Pen, f: Frame, { bounds: [west, south, east, north] }: BaseMap, look: Look): void {
  const [from, to] = [spot(f, { lat: north, lon: west }), spot(f, { lat: south, lon: east })]
  pen.fillStyle = look.inks.land
  pen.fillRect(from.x, from.y, to.x - from.x, to.y - from.y)
}

function paintParts(pen: Pen, f: Frame, tile: Tile, parts: Part[], look: Look): Label[] {
  const [left, top, width] = squareOf(f, tile)
  const scale = width / EXTENT
  pen.transform(scale, 0, 0, scale, left, top)
  const visibleParts = parts.filter(({ rule }) => f.zoom >= rule.fromZoom && f.zoom < rule.toZoom)
  return visibleParts.flatMap(({ rule, path, names }) => {
    pen.fillStyle = pen.strokeStyle = look.inks[rule.ink]
    pen.lineWidth = widthAt(rule, f.zoom) / scale
    if (rule.draw === 'fill') pen.fill(path)
    if (rule.draw === 'line') pen.stroke(path)
    return names.map((n) => ({ ...n, x: left + n.x * scale, y: top + n.y * scale, size: rule.size, ink: rule.ink }))
  })
}

/** Paints the sheets in their order, and returns their names, the most important first. */
export function paintGround(pen: Pen, f: Frame, sheets: Sheet[], tiles: Map<string, Decoded>, look: Look): Label[] {
  const labels = sheets.flatMap(({ map, cells }) => cells.flatMap(({ square, tile, key }) => {
    const content = tiles.get(key)
    if (!content) return []
    pen.save()
    pen.beginPath()
    pen.rect(...squareOf(f, square))
    pen.clip()
    if (covers(map) && f.zoom >= coverZoom(map)) cover(pen, f, map, look)
    if (!Array.isArray(content)) pen.drawImage(content, ...squareOf(f, tile))
    const names = Array.isArray(content) ? paintParts(pen, f, tile, content, look) : []
    pen.restore()
    return names
  }))
  return labels.sort((a, b) => b.size - a.size)
}
