import type { ID } from '../wire/types'

export type Size = 1 | 4 | 9 | 16
export const sizes: Size[] = [1, 4, 9, 16]
/** A cell of the wall. A source that the user chose is pinned: the patrol (see below) doesn't replace it. */
export interface Cell { source: ID; pinned: boolean; name?: string; message?: ID; site?: number; replay?: { from: number; to: number } }
/** The wall. Only its first `size` cells are visible. */
export interface Wall { size: Size; cells: Cell[] }
/** A round (轮巡组): sources that are shown together, in turn with the other rounds. */
export interface Round { name: string; sources: ID[] }
/** Shows the rounds in turn. dwell: the seconds for each step. */
export interface Patrol { dwell: number; rounds: Round[] }

/** The number of cells of the largest wall. */
export const MOST = 16
export const dwells = [5, 10, 20, 30, 60]
const emptyCell = (): Cell => ({ source: '', pinned: false })
export const newWall = (): Wall => ({ size: 4, cells: Array.from({ length: MOST }, emptyCell) })

/** Repairs a stored wall, whichever version wrote it. */
export function mended(w: Partial<Wall> | undefined): Wall {
  const cells = Array.isArray(w?.cells) ? w.cells : []
  return {
    size: sizes.includes(w?.size as Size) ? w!.size! : 4,
    cells: Array.from({ length: MOST }, (_, i) => mendedCell(cells[i])),
  }
}
function mendedCell(c: Partial<Cell> | undefined): Cell {
  return {
    source: typeof c?.source === 'string' ? c.source : '',
    pinned: c?.pinned === true,
    ...(c?.name ? { name: String(c.name) } : {}),
    ...(c?.message ? { message: String(c.message) } : {}),
    ...(c?.site ? { site: Number(c.site) } : {}),
  }
}
export function mendedPatrol(p: Partial<Patrol> | undefined): Patrol {
  const rounds = (Array.isArray(p?.rounds) ? p.rounds : []).filter((r) => Array.isArray(r?.sources) && r.sources.length > 0)
  return {
    dwell: dwells.includes(p?.dwell as number) ? p!.dwell! : 10, rounds: rounds.map((r) => ({ name: String(r.name ?? ''), sources: r.sources.map(String) })),
  }
}

/**
 * The cell for a newly chosen source: where it is already, else the first free cell, else the last one that
 * isn't pinned, else the last one.
 */
export function placeFor(w: Wall, source: ID): number {
  const visibleCells = w.cells.slice(0, w.size)
  const here = visibleCells.findIndex((c) => c.source === source)
  if (here >= 0) return here
  const free = visibleCells.findIndex((c) => !c.source)
  if (free >= 0) return free
  const lastUnpinned = visibleCells.map((c) => c.pinned).lastIndexOf(false)
  return lastUnpinned >= 0 ? lastUnpinned : w.size - 1
}

/** Puts a source on the wall and pins it. If it is in another cell already, the two cells are swapped. */
export function put(w: Wall, source: ID, at = placeFor(w, source)): number {
  const from = w.cells.findIndex((c) => c.source === source)
  if (from >= 0 && from !== at) w.cells[from] = w.cells[at]!
  w.cells[at] = { source, pinned: true }
  return at
}

/** Resizes the wall. Sources that would disappear move up while there is room, pinned ones first. */
export function resize(w: Wall, size: Size): void {
  if (size < w.size) {
    const occupied = w.cells.slice(0, w.size).filter((c) => c.source)
    const kept = [...occupied.filter((c) => c.pinned), ...occupied.filter((c) => !c.pinned)].slice(0, size)
    if (w.cells.slice(size, w.size).some((c) => c.source)) {
      // The sources that don't fit are stored behind the visible cells, and return when the wall grows.
      const rest = occupied.filter((c) => !kept.includes(c))
      w.cells = [...occupied.filter((c) => kept.includes(c)), ...Array.from({ length: size - kept.length }, emptyCell), ...rest]
      while (w.cells.length < MOST) w.cells.push(emptyCell())
    }
  }
  w.size = size
}

/**
 * Makes a round of the visible sources. Their cells are unpinned, because a wall filled by hand is pinned all
 * over and would leave no cell for the patrol.
 */
export function roundOf(w: Wall, name: string): Round {
  const cells = w.cells.slice(0, w.size).filter((c) => c.source)
  for (const c of cells) c.pinned = false
  return { name, sources: cells.map((c) => c.source) }
}

/**
 * The steps of a patrol. A round with more sources than `free` cells takes several steps. The caller's
 * `visible` leaves out offline and pinned sources.
 */
export function turns(p: Patrol, free: number, visible: (source: ID) => boolean): { name: string; part: number; parts: number; sources: ID[] }[] {
  if (free <= 0) return []
  return p.rounds.flatMap((r) => {
    const list = r.sources.filter(visible)
    const parts = Math.ceil(list.length / free)
    return Array.from({ length: parts }, (_, i) => ({ name: r.name, part: i + 1, parts, sources: list.slice(i * free, (i + 1) * free) }))
  })
}

/** Shows one step in the cells that aren't pinned. Sources that stay keep their cells. */
export function show(w: Wall, sources: ID[]): void {
  const unpinnedIndexes = w.cells.slice(0, w.size).flatMap((c, i) => (c.pinned ? [] : [i]))
  const staying = new Set(unpinnedIndexes.map((i) => w.cells[i].source).filter((s) => s && sources.includes(s)))
  const arriving = sources.filter((s) => !staying.has(s))
  for (const i of unpinnedIndexes) {
    if (staying.has(w.cells[i].source)) continue
    const source = arriving.shift() ?? ''
    if (w.cells[i].source !== source) w.cells[i] = { source, pinned: false }
  }
}
