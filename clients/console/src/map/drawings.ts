import type { ID } from '../wire/types'
import type { Drawing } from './drawing'
import { corners, read } from './drawing'
import type { Frame, Place } from './geo'
import { way } from './geo'
import type { Canvas, Look } from './paint'
import { paint } from './paint'

/** Jobs for the worker. With a million points, each of them would interrupt speech if the page did it. */
export type Job =
  | { do: 'read'; id: ID; data: ArrayBuffer }
  | { do: 'drop'; id: ID }
  | { do: 'find'; names: string[] }
  | { do: 'paint'; canvas?: Canvas; frame: Frame; look: Look }
/** The worker's reply to job number n. */
export interface Answer { n: number; result?: unknown; error?: string }

/**
 * Layers from earlier versions were stored unconverted, some of them in GBK. UTF-8 text can also contain a
 * few broken characters, where a program has cut names to a length.
 */
function parse(data: ArrayBuffer): unknown {
  const text = new TextDecoder().decode(data)
  let [valid, broken] = [0, 0]
  for (let i = 0; i < text.length; i++) {
    const c = text.charCodeAt(i)
    if (c === 0xfffd) broken++ // the decoder's mark for invalid UTF-8
    else if (c > 0x7f) valid++
  }
  const isGBK = broken > 0 && valid <= 8 * broken // at least one in nine non-ASCII characters is broken
  return JSON.parse(isGBK ? new TextDecoder('gb18030').decode(data) : text)
}

/** Looks up the locations of names. A name that occurs at places far apart is ambiguous and left out. */
function find(drawings: Drawing[], names: string[]): Record<string, Place> {
  const SAME_PLACE_M = 10000
  const found = new Map<string, Place[]>(names.map((name) => [name, []]))
  for (const d of drawings) for (const n of d.names) found.get(n.text)?.push(n.at)
  const isOnePlace = (all: Place[]) => all.length > 0 && all.every((p) => way(all[0], p).metres < SAME_PLACE_M)
  return Object.fromEntries([...found].flatMap(([name, all]) => (isOnePlace(all) ? [[name, all[0]]] : [])))
}

/** Returns the function that runs jobs and keeps the drawings. A 'read' job returns the drawing's corners. */
export function worker(): (job: Job) => Place[] | Record<string, Place> | undefined {
  const drawings = new Map<ID, Drawing>()
  let canvas: Canvas | undefined
  return (job) => {
    switch (job.do) {
      case 'read': {
        const d = read(parse(job.data))
        drawings.set(job.id, d)
        return corners(d)
      }
      case 'drop': drawings.delete(job.id); break
      case 'find': return find([...drawings.values()], job.names)
      case 'paint':
        canvas = job.canvas ?? canvas
        if (canvas) paint(canvas, job.frame, [...drawings.values()], job.look)
    }
    return undefined
  }
}
