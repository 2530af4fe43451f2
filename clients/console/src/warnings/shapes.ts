import type { Place } from '../map/geo'
import { way } from '../map/geo'
import type { WarningCircle } from '../wire/types'

export interface Shapes { polygons: Place[][]; circles: WarningCircle[] }

export type Tool = 'polygon' | 'circle'

const round = (p: Place): Place => ({ lat: Number(p.lat.toFixed(5)), lon: Number(p.lon.toFixed(5)) })

/** Applies a click on the map: a polygon's next corner, or a circle's centre and then its edge. */
export function draw({ polygons, circles }: Shapes, tool: Tool, at: Place, startsPolygon: boolean): Shapes {
  if (tool === 'circle') {
    const last = circles.at(-1)
    // A circle has the radius 0 until its edge is clicked.
    if (!last || last.metres) return { polygons, circles: [...circles, { centre: round(at), metres: 0 }] }
    return { polygons, circles: [...circles.slice(0, -1), { centre: last.centre, metres: Math.round(way(last.centre, at).metres) }] }
  }
  if (startsPolygon || !polygons.length) return { circles, polygons: [...polygons, [round(at)]] }
  return { circles, polygons: [...polygons.slice(0, -1), [...polygons.at(-1)!, round(at)]] }
}

/** Drops unfinished shapes, which have no area. */
export const finished = (s: Shapes): Shapes => ({ polygons: s.polygons.filter((g) => g.length >= 3), circles: s.circles.filter((c) => c.metres > 0) })

const METRES_PER_DEGREE = 111195

/** The points that a map must include to show the shapes completely. */
export function extent({ polygons, circles }: Shapes): Place[] {
  return [...polygons.flat(), ...circles.flatMap(({ centre: { lat, lon }, metres }) => {
    const [north, east] = [metres / METRES_PER_DEGREE, metres / METRES_PER_DEGREE / Math.cos((lat * Math.PI) / 180)]
    return [{ lat: lat - north, lon: lon - east }, { lat: lat + north, lon: lon + east }]
  })]
}
