import { createAtlas } from '../../map/atlas'
import type { BaseMap, Layer, TimelineFigures, TimelineItem, TimelineOverview } from '../../wire/types'
import { matches } from '../filter'
import type { Source } from '../source'

/** What fusion/timeline/export writes into data/index.js. */
export interface Index {
  overview: TimelineOverview; figures: TimelineFigures
  chunks: { from: number; to: number; items: number; positions: number }[]
  maps: BaseMap[]; layers: Layer[]
  by: string; who?: string; at: number; masked: boolean; absent: number
}

export type Load = <T>(name: string) => Promise<T>

/** A browser lets a page in a folder load scripts, but not read files. So each file of data calls guantongData. */
export function scriptLoader(): Load {
  const arrived = new Map<string, unknown>()
  Object.assign(window, { guantongData: (name: string, value: unknown) => arrived.set(name, value) })
  return <T>(name: string) => new Promise<T>((resolve, reject) => {
    const script = document.createElement('script')
    script.onload = script.onerror = () => {
      if (arrived.has(name)) resolve(arrived.get(name) as T); else reject(new Error(`${name}.js`))
      arrived.delete(name)
      script.remove()
    }
    script.src = `${name}.js`
    document.head.append(script)
  })
}

const KEPT_LISTS = 8
const PAGE = 200

/** Reads a timeline from an export's folder. */
export function folderSource({ chunks, overview }: Index, load: Load): Source {
  const kept = new Map<string, Promise<TimelineItem[]>>()
  function list(chunk: number, part: 'items' | 'positions' | 'scene'): Promise<TimelineItem[]> {
    if (part !== 'scene' && !chunks[chunk][part]) return Promise.resolve([])
    const name = `data/${chunk}-${part}`
    const items = kept.get(name) ?? load<TimelineItem[]>(name)
    items.catch(() => kept.delete(name))
    kept.delete(name)
    kept.set(name, items)
    if (kept.size > KEPT_LISTS) kept.delete([...kept.keys()][0])
    return items
  }
  const chunkAt = (at: number) => (at >= overview.to ? chunks.length - 1 : chunks.findIndex((c) => at < c.to))
  const both = async (chunk: number) =>
    [...await list(chunk, 'items'), ...await list(chunk, 'positions')].sort((a, b) => a.at - b.at)

  return {
    async read(from, filter) {
      const forMap = filter.kinds.includes('position')
      let chunk = chunkAt(from)
      while (!forMap && !chunks[chunk].items && chunk < chunks.length - 1) chunk++
      const found = (await (forMap ? both(chunk) : list(chunk, 'items')))
        .filter((x) => x.at >= from && matches(x, filter))
      const until = !forMap && found.length > PAGE ? found[PAGE].at + 1 : chunks[chunk].to
      return { items: found.filter((x) => x.at < until), until }
    },
    scene: async (at) => [...await list(chunkAt(at), 'scene'), ...(await both(chunkAt(at))).filter((x) => x.at < at)],
    address: (file) => Promise.resolve(file.ref!),
  }
}

/** The base maps and layers of an export. */
export function folderAtlas({ maps, layers }: Index, load: Load) {
  const octets = async (name: string) => Uint8Array.from(atob(await load<string>(name)), (c) => c.charCodeAt(0)).buffer
  const atlas = createAtlas((layer) => `map/layer-${layer.id}`, {
    file: octets,
    tile(key) {
      const [id, ...address] = key.split('/')
      return octets(`map/${maps.findIndex((m) => m.id === id)}/${address.join('-')}`).catch(() => undefined)
    },
  })
  atlas.maps.value = maps
  void atlas.loadLayers(layers)
  return atlas
}
