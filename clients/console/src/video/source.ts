import type { ID, VideoSource } from '../wire/types'
import { divisionsOf } from './places'

const videoKinds: VideoSource['kind'][] = ['call', 'body', 'drone', 'mobile', 'fixed', 'field', 'console', 'screen']

/** Whether an ID is empty. */
export const isNone = (id: ID | undefined): boolean => !id || /^0+$/.test(id)

/** The arrangement of the tree. */
export type By = 'place' | 'kind' | 'gateway'
export const arrangements: By[] = ['place', 'kind', 'gateway']
export interface Branch { key: string; name: string; branches: Branch[]; sources: VideoSource[]; online: number; all: number }
/** Names for the tree's branches; undefined if unknown. codeOf: a site's division. */
export interface Names {
  site: (n: number) => string; codeOf: (site: number) => string | undefined; place: (code: string) => string | undefined; unknown: (code: string) => string;
  kind: (k: VideoSource['kind']) => string; unplaced: string; direct: string
}

const collator = new Intl.Collator('zh-CN', { numeric: true })

/** The names of the divisions (GB/T 2260) that contain a place, largest first. */
export const wayTo = (code: string, place: Names['place']): string[] => divisionsOf(code).flatMap((c) => place(c) ?? [])

/** The branches from the root to a source. Another site's source without a place is shown at that site. */
function path(s: VideoSource, by: By, names: Names): string[] {
  if (by === 'kind') return [names.kind(s.kind)]
  if (by === 'place') {
    const code = s.place || (s.site && names.codeOf(s.site))
    const placeNames = code ? wayTo(code, names.place) : []
    if (placeNames.length) return placeNames
    if (s.site) return [names.site(s.site)]
    return [code ? names.unknown(code) : names.unplaced]
  }
  // By gateway. Only a source of another site has a site number.
  const otherSite = s.site ? [names.site(s.site)] : []
  const folders = s.folder ? s.folder.split('/').filter(Boolean) : [names.direct]
  return [...otherSite, ...folders]
}

/** Arranges sources as a tree. A source keeps its place when it goes offline, so that clicks don't hit another. */
export function tree(sources: Iterable<VideoSource>, by: By, names: Names): Branch[] {
  const root: Branch = { key: '', name: '', branches: [], sources: [], online: 0, all: 0 }
  const known = new Map<string, Branch>()
  for (const s of sources) {
    let branch = root
    for (const name of path(s, by, names)) {
      const key = `${branch.key}/${name}`
      let next = known.get(key)
      if (!next) {
        next = { key, name, branches: [], sources: [], online: 0, all: 0 }
        known.set(key, next)
        branch.branches.push(next)
      }
      branch = next
      branch.all++
      if (s.online) branch.online++
    }
    branch.sources.push(s)
  }
  const rank = by === 'kind' ? new Map(videoKinds.map((k, i) => [names.kind(k), i])) : undefined
  for (const b of [root, ...known.values()]) {
    b.sources.sort((x, y) => collator.compare(x.name, y.name))
    b.branches.sort((x, y) => (rank && b === root ? rank.get(x.name)! - rank.get(y.name)! : collator.compare(x.name, y.name)))
  }
  return by === 'place' ? root.branches.map(mergeSingleChildren) : root.branches
}

/** Merges a division that contains only one other into one branch, such as 四川省成都市 (Sichuan, Chengdu). */
function mergeSingleChildren(b: Branch): Branch {
  const branches = b.branches.map(mergeSingleChildren)
  return branches.length === 1 && !b.sources.length ? { ...branches[0], name: b.name + branches[0].name } : { ...b, branches }
}

/** All sources of a branch, in the order shown. */
export const within = (b: Branch): VideoSource[] => [...b.branches.flatMap(within), ...b.sources]

/** Finds the sources whose description contains all words. Online sources come first. */
export function find(sources: Iterable<VideoSource>, text: string, describe: (s: VideoSource) => string, limit = 200): VideoSource[] {
  const words = text.toLowerCase().split(/\s+/).filter(Boolean)
  const found = [...sources].filter((s) => {
    const t = `${s.name} ${s.folder ?? ''} ${s.numbers?.join(' ') ?? ''} ${describe(s)}`.toLowerCase()
    return words.every((w) => t.includes(w))
  })
  return found.sort((a, b) => Number(b.online) - Number(a.online) || collator.compare(a.name, b.name)).slice(0, limit)
}

/** The simulcast layer for this width in device pixels. The largest is about 1280 pixels wide. */
export function layerFor(pixels: number): number { return pixels <= 400 ? 0 : pixels <= 800 ? 1 : 2 }
