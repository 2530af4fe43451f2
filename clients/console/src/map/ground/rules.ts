import type { BaseMap } from '../../wire/types'

// How vector tiles are drawn, by MapLibre and by the plain painter alike. The rules know the layers of
// OpenMapTiles (tilemaker), Protomaps and Shortbread. Borders and the names of countries and provinces are never
// drawn: an office adds the official ones as a layer.

/** The colours of the ground. Each is a variable of base.css, with "--map-" before it. */
export const inks = [
  'land', 'wood', 'town', 'house', 'water', 'road', 'main', 'rail', 'contour', 'name', 'area', 'line',
] as const
export type Ink = typeof inks[number]
/** Values from the page's styles. `ratio` is device pixels per CSS pixel, and `size` the font size. */
export interface Look { ratio: number; size: number; font: string; inks: Record<Ink, string> }

export interface Rule {
  draw: 'fill' | 'line' | 'name'
  layers: string[]
  /** Without classes, the rule takes all features of its layers. */
  classes?: string[]
  ink: Ink
  /** A line's width in pixels at zoom 12, or a name's size relative to the page's text. */
  size: number
  fromZoom: number
  toZoom: number
}

/** The properties that may hold a feature's class and its name, the best first. */
export const CLASS_KEYS = ['class', 'kind', 'pmap:kind']
export const NAME_KEYS = ['name:zh-Hans', 'name:zh', 'name', 'name:nonlatin', 'name:latin', '名称', 'ele']

const rule = (draw: Rule['draw'], ink: Ink, size: number, fromZoom: number, layers: string, classes?: string): Rule =>
  ({ draw, ink, size, fromZoom, toZoom: 24, layers: layers.split(' '), classes: classes?.split(' ') })
const LAND = 'landcover landuse land natural'
const ROADS = 'transportation roads streets'
const PLACES = 'place places place_labels'

/** Later rules lie on top, and their names win where room is short. */
const known: Rule[] = [
  rule('fill', 'wood', 0, 0, LAND, 'wood forest grass grassland scrub park meadow orchard'),
  rule('fill', 'town', 0, 0, LAND, 'residential urban_area industrial commercial retail school hospital'),
  rule('line', 'contour', 0.6, 10, 'contour contours'),
  rule('fill', 'water', 0, 0, 'water ocean water_polygons'),
  rule('line', 'water', 2, 0, 'waterway water water_lines physical_line'),
  rule('fill', 'house', 0, 13, 'building buildings'),
  rule('line', 'rail', 0.4, 13, ROADS, 'path track footway steps other'),
  rule('line', 'road', 1.1, 11, ROADS, 'minor service minor_road residential unclassified living_street'),
  rule('line', 'road', 2.2, 8, ROADS, 'secondary tertiary medium_road'),
  rule('line', 'rail', 0.9, 7, ROADS, 'rail'),
  rule('line', 'main', 2, 5, ROADS, 'primary major_road'),
  rule('line', 'main', 3, 4, ROADS, 'motorway trunk highway'),
  rule('name', 'contour', 0.7, 13, 'contour contours'),
  rule('name', 'line', 0.75, 14.5, 'poi pois', 'hospital school town_hall townhall police fire_station shelter'),
  rule('name', 'line', 0.75, 13.5, 'transportation_name roads street_labels'),
  rule('name', 'line', 0.8, 11, 'water_name waterway water water_lines_labels mountain_peak'),
  rule('name', 'name', 0.8, 10.5, PLACES, 'village hamlet suburb neighbourhood quarter island'),
  rule('name', 'name', 0.88, 5.5, PLACES, 'town locality county'),
  rule('name', 'name', 1, 0, PLACES, 'city capital state_capital'),
]

/** The overview's roads and towns are up to some kilometres off, which would mislead when zoomed in. */
export const OVERVIEW_ZOOM = 11
/** From this zoom on, a street map hides the coarser maps below it. */
export const coverZoom = (map: BaseMap): number => Math.max(8, map.min_zoom)
export const covers = (map: BaseMap): boolean =>
  map.format === 'vector' && map.role === 'street' && map.source !== 'builtin'

/** The rules for a map's layers. A map in an unknown schema, such as an office's own, gets lines and names. */
export function rulesFor({ layers = [], source }: BaseMap): Rule[] {
  const fitting = known.map((r) => ({ ...r, layers: r.layers.filter((l) => !layers.length || layers.includes(l)) }))
    .filter((r) => r.layers.length)
  if (source === 'builtin') {
    return fitting.map((r) => (r.draw === 'fill' && r.ink === 'water' ? r : { ...r, toZoom: OVERVIEW_ZOOM }))
  }
  if (fitting.length) return fitting
  return [rule('line', 'contour', 1, 0, ''), rule('name', 'name', 0.8, 0, '')].map((r) => ({ ...r, layers }))
}

/** Whether a rule for lines also takes the outlines of areas. */
export const outlines = (r: Rule): boolean => r.ink === 'contour'

/** Lines grow by this factor with each zoom level. */
export const GROWTH = 1.25
export const widthAt = (r: Rule, zoom: number): number => r.size * (0.2 + 0.8 * GROWTH ** (zoom - 12))

/** The maps that are shown, the lowest first. Imagery lies over the street maps, which fill in around it. */
export const stack = (maps: BaseMap[], imagery: boolean, hidden: string[]): BaseMap[] =>
  ['street', ...(imagery ? ['imagery'] : []), 'overlay']
    .flatMap((role) => maps.filter((m) => m.role === role && !hidden.includes(m.id)))
