import type { ExpressionSpecification, LayerSpecification, SourceSpecification, StyleSpecification } from 'maplibre-gl'
import type { BaseMap } from '../../wire/types'
import type { Look, Rule } from './rules'
import { CLASS_KEYS, GROWTH, NAME_KEYS, coverZoom, covers, outlines, rulesFor, widthAt } from './rules'

// Turns the rules into a MapLibre style. It names no fonts, icons or attributions, so nothing but tiles is loaded.

/** MapLibre asks the page for addresses with this scheme, and the page knows which node is alive. */
export const SCHEME = 'tile'

const firstOf = (keys: string[]): ExpressionSpecification =>
  ['coalesce', ...keys.map((key): ExpressionSpecification => ['get', key]), '']
const isOneOf = (value: ExpressionSpecification, list: string[]): ExpressionSpecification =>
  ['in', value, ['literal', list]]

function layersOf(source: string, layer: string, r: Rule, index: number, look: Look): LayerSpecification[] {
  const colour = look.inks[r.ink]
  const taking = (...types: string[]) => ({
    id: `${source} ${layer} ${index} ${types[0]}`, source, 'source-layer': layer,
    minzoom: r.fromZoom, maxzoom: r.toZoom,
    filter: [
      'all', isOneOf(['geometry-type'], types.flatMap((type) => [type, `Multi${type}`])),
      r.classes ? isOneOf(firstOf(CLASS_KEYS), r.classes) : true,
    ] as ExpressionSpecification,
  })
  if (r.draw === 'fill') return [{ ...taking('Polygon'), type: 'fill', paint: { 'fill-color': colour } }]
  if (r.draw === 'line') {
    const width: ExpressionSpecification =
      ['interpolate', ['exponential', GROWTH], ['zoom'], 0, widthAt(r, 0), 20, widthAt(r, 20)]
    return [{
      ...(outlines(r) ? taking('LineString', 'Polygon') : taking('LineString')), type: 'line',
      layout: { 'line-join': 'round', 'line-cap': 'round' }, paint: { 'line-color': colour, 'line-width': width },
    }]
  }
  return (['line', 'point'] as const).map((placement) => ({
    ...(placement === 'line' ? taking('LineString') : taking('Point', 'Polygon')), type: 'symbol',
    layout: {
      'symbol-placement': placement, 'text-field': ['to-string', firstOf(NAME_KEYS)], 'text-size': r.size * look.size,
      'text-padding': 8, 'text-font': ['sans-serif'],
    },
    paint: { 'text-color': colour, 'text-halo-color': look.inks.land, 'text-halo-width': 1.5 },
  }))
}

function sourceOf(map: BaseMap): SourceSpecification {
  const [west, south, east, north] = map.bounds
  const tiles = { tiles: [`${SCHEME}://${map.id}/{z}/{x}/{y}`], minzoom: map.min_zoom, maxzoom: map.max_zoom }
  return map.format === 'vector'
    ? { type: 'vector', ...tiles, bounds: [west, south, east, north] }
    : { type: 'raster', ...tiles, bounds: [west, south, east, north], tileSize: map.tile_size }
}

const rectangle = ([w, s, e, n]: number[]): SourceSpecification =>
  ({ type: 'geojson', data: { type: 'Polygon', coordinates: [[[w, s], [e, s], [e, n], [w, n], [w, s]]] } })

export function styleOf(maps: BaseMap[], look: Look): StyleSpecification {
  const sources: Record<string, SourceSpecification> = {}
  const layers: LayerSpecification[] = []
  for (const map of maps) {
    sources[map.id] = sourceOf(map)
    if (covers(map)) {
      const id = `${map.id} land`
      sources[id] = rectangle(map.bounds)
      layers.push({ id, source: id, type: 'fill', minzoom: coverZoom(map), paint: { 'fill-color': look.inks.land } })
    }
    if (map.format === 'raster') layers.push({ id: map.id, source: map.id, type: 'raster' })
    else {
      layers.push(...rulesFor(map).flatMap((r, i) => r.layers.flatMap((layer) => layersOf(map.id, layer, r, i, look))))
    }
  }
  const namesLast = layers.sort((a, b) => Number(a.type === 'symbol') - Number(b.type === 'symbol'))
  return { version: 8, sources, layers: namesLast, transition: { duration: 0 } }
}
