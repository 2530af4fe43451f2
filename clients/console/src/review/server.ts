import { useSettings } from '../ui/settings'
import { get, query, source } from '../wire/http'
import type { ID, List, TimelineFile, TimelineItem, TimelinePage } from '../wire/types'
import type { Source } from './source'

const [LIST_PAGE, MAP_PAGE] = [100, 1000]
/** Safari plays Opus in MP4, but not everywhere in Ogg. */
const speechFormat = () => (new Audio().canPlayType('audio/ogg; codecs=opus') ? undefined : 'mp4')

function pathOf(timeline: ID, { ref = '', name, type }: TimelineFile): string {
  const [kind, ...parts] = ref.split(':')
  if (kind === 'burst') return `/bursts/${parts[0]}/audio${query({ as: speechFormat() })}`
  if (kind === 'file') return `/files/sha256:${parts[0]}${query({ name, type })}`
  if (kind === 'part') return `/timelines/${timeline}/files/${parts.join('/')}${query({ type })}`
  const [camera, from, to, ...node] = parts
  return `/video/recordings/${camera}/file${query({ from, to, node: node.join(':') })}`
}

/** Reads a timeline from the site. */
export const serverSource = (timeline: ID): Source => ({
  read: (from, { kinds, area, ...texts }) => get<TimelinePage>(`/timelines/${timeline}/items${query({
    ...texts, from, kinds: kinds.join(), area: area?.join(), limit: kinds.includes('position') ? MAP_PAGE : LIST_PAGE,
  })}`),
  scene: async (at) => (await get<List<TimelineItem>>(`/timelines/${timeline}/scene${query({ at })}`)).items,
  address: (file) => source(pathOf(timeline, file)),
  speaker: () => useSettings().speaker,
})
