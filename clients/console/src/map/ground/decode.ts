import type { VectorTileFeature } from '@mapbox/vector-tile'
import { VectorTile } from '@mapbox/vector-tile'
import { PbfReader } from 'pbf'
import type { BaseMap } from '../../wire/types'
import type { Spot } from '../geo'
import type { Rule } from './rules'
import { CLASS_KEYS, NAME_KEYS, outlines, rulesFor } from './rules'

/** What one rule draws of a vector tile. The tile is EXTENT wide. */
export interface Part { rule: Rule; path: Path2D; names: (Spot & { text: string; angle: number })[] }
export type Decoded = ImageBitmap | Part[]

export const EXTENT = 4096
/** The types of features. */
const [LINE, AREA] = [2, 3]
const MAX_NAME = 30

const property = (f: VectorTileFeature, keys: string[]) =>
  String(keys.map((key) => f.properties[key]).find((value) => value !== undefined) ?? '')

function takes(rule: Rule, f: VectorTileFeature): boolean {
  if (rule.classes && !rule.classes.includes(property(f, CLASS_KEYS))) return false
  if (rule.draw === 'name') return !!property(f, NAME_KEYS)
  return rule.draw === 'fill' ? f.type === AREA : f.type === LINE || (f.type === AREA && outlines(rule))
}

function add(part: Part, f: VectorTileFeature): void {
  const [lines, scale] = [f.loadGeometry(), EXTENT / f.extent]
  if (part.rule.draw === 'name') {
    const i = (lines[0]?.length ?? 0) >> 1
    const [from, to] = [lines[0]?.[f.type === LINE ? i - 1 : i], lines[0]?.[i]]
    if (!from || !to) return
    part.names.push({
      x: ((from.x + to.x) * scale) / 2, y: ((from.y + to.y) * scale) / 2,
      angle: Math.atan((to.y - from.y) / (to.x - from.x)) || 0, text: property(f, NAME_KEYS).slice(0, MAX_NAME),
    })
    return
  }
  for (const line of lines) line.forEach((p, i) => part.path[i ? 'lineTo' : 'moveTo'](p.x * scale, p.y * scale))
}

/** Prepares a tile for painting. */
export async function decode(map: BaseMap, data: ArrayBuffer): Promise<Decoded> {
  if (map.format === 'raster') return await createImageBitmap(new Blob([data]))
  const parts = rulesFor(map).map((rule): Part => ({ rule, path: new Path2D(), names: [] }))
  for (const [name, layer] of Object.entries(new VectorTile(new PbfReader(new Uint8Array(data))).layers)) {
    const interested = parts.filter((p) => p.rule.layers.includes(name))
    for (let i = 0; interested.length && i < layer.length; i++) {
      const feature = layer.feature(i)
      for (const part of interested) if (takes(part.rule, feature)) add(part, feature)
    }
  }
  return parts
}
