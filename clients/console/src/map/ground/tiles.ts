import { shallowRef } from 'vue'
import type { BaseMap } from '../../wire/types'
import type { Frame } from '../geo'
import { edgesOf, mercator, worldPixels } from '../geo'
import type { JobRunner } from '../hand'
import { fetchTile } from './fetch'

export interface Tile { z: number; x: number; y: number }
/** A square of the map, and the tile that fills it: its own, or a coarser one. */
export interface Cell { square: Tile; tile: Tile; key: string }

/** A 4K screen shows some 300 raster tiles of one map. */
const MAX_KEPT = 700
/** A tile that was missing is asked for again after this time: a node or a tile server may be back. */
export const RETRY_MS = 30e3
/** A tile that has waited in the queue this long without being needed again is no longer in view. */
const WANTED_MS = 3000

const parentOf = ({ z, x, y }: Tile): Tile => ({ z: z - 1, x: x >> 1, y: y >> 1 })

/** The tiles of a map that cover a frame. */
export function covering(map: BaseMap, f: Frame): Tile[] {
  const level = map.format === 'vector'
    ? Math.floor(f.zoom)
    : Math.round(Math.log2(worldPixels(f.zoom) / map.tile_size))
  if (level < map.min_zoom) return []
  const z = Math.min(level, map.max_zoom)
  const [view, [west, south, east, north]] = [edgesOf(f), map.bounds]
  const from = mercator({ lon: Math.max(west, view[0]), lat: Math.min(north, view[3]) })
  const to = mercator({ lon: Math.min(east, view[2]), lat: Math.max(south, view[1]) })
  const tiles: Tile[] = []
  if (from.x >= to.x || from.y >= to.y) return tiles
  for (let x = Math.floor(from.x * 2 ** z); x < to.x * 2 ** z; x++) {
    for (let y = Math.floor(from.y * 2 ** z); y < to.y * 2 ** z; y++) tiles.push({ z, x, y })
  }
  return tiles
}

interface Entry { state: 'loading' | 'ready' | 'missing'; asked: number; used: number }

/** Loads tiles into the worker for the plain painter, and drops those that weren't used for longest. */
export function tileCache(work: JobRunner, fetch = fetchTile) {
  const entries = new Map<string, Entry>()
  /** Counts the answers. After each, the maps are painted again. */
  const answers = shallowRef(0)

  async function load(map: BaseMap, key: string): Promise<void> {
    const entry: Entry = { state: 'loading', asked: Date.now(), used: Date.now() }
    entries.set(key, entry)
    try {
      const data = await fetch(key, () => Date.now() - entry.used < WANTED_MS)
      if (data) await work({ do: 'tile', id: key, map, data }, [data])
      entry.state = data ? 'ready' : 'missing'
    } catch (err) {
      entry.state = 'missing'
      if ((err as Error).name === 'AbortError') entries.delete(key)
    }
    trim()
    answers.value++
  }
  function trim(): void {
    if (entries.size <= MAX_KEPT) return
    for (const [key, entry] of [...entries].sort((a, b) => b[1].used - a[1].used).slice(MAX_KEPT)) {
      if (entry.state === 'loading' || Date.now() - entry.used < WANTED_MS) continue
      entries.delete(key)
      void work({ do: 'drop', id: key })
    }
  }

  /** The finest tile at hand for a square. It asks for the finest one that isn't known to be missing. */
  function cellOf(map: BaseMap, square: Tile): Cell[] {
    let finerIsComing = false
    for (let tile = square; tile.z >= map.min_zoom; tile = parentOf(tile)) {
      const key = `${map.id}/${tile.z}/${tile.x}/${tile.y}`
      const entry = entries.get(key)
      if (entry) entry.used = Date.now()
      if (entry?.state === 'ready') return [{ square, tile, key }]
      if (entry?.state === 'missing' && Date.now() - entry.asked < RETRY_MS) continue
      if (!finerIsComing && entry?.state !== 'loading') void load(map, key)
      finerIsComing = true
    }
    return []
  }
  return {
    answers,
    cells: (map: BaseMap, f: Frame): Cell[] => covering(map, f).flatMap((square) => cellOf(map, square)),
  }
}
