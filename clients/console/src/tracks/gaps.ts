import type { TrackPoint } from '../wire/types'

/** The points before and after each gap of a track. */
export const gapsOf = (points: TrackPoint[]): TrackPoint[][] =>
  points.flatMap((p, i) => (p.gap && i > 0 ? [[points[i - 1], p]] : []))
