import type { Spot } from './geo'

export interface Box { x: number; y: number; w: number; h: number }
/** Estimates a text's width in em: 1 for a Chinese character, 0.58 for a Latin one. */
export const textWidth = (s: string): number => [...s].reduce((n, c) => n + (c.charCodeAt(0) > 255 ? 1 : 0.58), 0)
const overlap = (a: Box, b: Box) => a.x < b.x + b.w && b.x < a.x + a.w && a.y < b.y + b.h && b.y < a.y + a.h
/** Boxes by grid square, so that each is compared only with near ones. */
export class Taken {
  private squares = new Map<number, Box[]>()
  constructor(private readonly wide: number) {}
  add(b: Box): void { this.each(b, (square, boxes) => { if (boxes) boxes.push(b); else this.squares.set(square, [b]) }) }
  meets(b: Box): boolean { return this.each(b, (_, boxes) => !!boxes?.some((t) => overlap(t, b))) }
  /** Calls f for each grid square that b touches. Stops and returns true as soon as f does. */
  private each(b: Box, f: (square: number, boxes?: Box[]) => boolean | void): boolean {
    for (let x = Math.floor(b.x / this.wide); x <= Math.floor((b.x + b.w) / this.wide); x++) {
      for (let y = Math.floor(b.y / this.wide); y <= Math.floor((b.y + b.h) / this.wide); y++) {
        const square = x * 1e6 + y // column and row in one key
        if (f(square, this.squares.get(square))) return true
      }
    }
    return false
  }
}

/** The map's size, and the parts of it that its controls cover. */
export interface Room { width: number; height: number; covered: Box[] }
const inSight = (b: Box, room: Room) => b.x >= 0 && b.y >= 0 && b.x + b.w <= room.width && b.y + b.h <= room.height
  && !room.covered.some((c) => overlap(b, c))

/**
 * Places names beside their marks, earlier marks first. It tries right, left, below and above, then gives up.
 * A `forced` name is written even where it covers something.
 */
export function names(
  marks: { at: Spot; w: number; forced?: boolean }[], radius: number, lineHeight: number, room?: Room,
): (Box | undefined)[] {
  const taken = new Taken(4 * lineHeight)
  for (const m of marks) taken.add({ x: m.at.x - radius, y: m.at.y - radius, w: 2 * radius, h: 2 * radius })
  return marks.map(({ at, w, forced }) => {
    if (!w) return undefined
    const [gap, h] = [radius / 5, lineHeight]
    const [right, left] = [at.x + radius + gap, at.x - radius - gap - w].map((x) => ({ x, y: at.y - h / 2, w, h }))
    const belowAndAbove = [at.x - w / 2, at.x + radius - w, at.x - radius]
      .flatMap((x) => [at.y + radius + 1, at.y - radius - h - 1].map((y) => ({ x, y, w, h })))
    const visible = [right, left, ...belowAndAbove].filter((b) => !room || inSight(b, room))
    const inwards = room && at.x > room.width / 2 ? left : right
    const box = visible.find((b) => !taken.meets(b)) ?? (forced ? visible[0] ?? inwards : undefined)
    if (box) taken.add(box)
    return box
  })
}
