import { defineStore } from 'pinia'
import { computed, reactive, ref } from 'vue'
import { useLink } from '../session/link'
import { useSession } from '../session/store'
import { i18n } from '../i18n'
import { dutyRoomOf } from '../record/find'
import { useRecord } from '../record/store'
import { span } from '../ui/time'
import { toast } from '../ui/toast'
import { detached } from '../ui/view'
import { useVoice } from '../voice/store'
import { get } from '../wire/http'
import type { CarriageInfo, ID, List, SiteState } from '../wire/types'
import { useSiteNames } from './names'

/** How often visible data is refreshed. */
const POLL_MS = 5000
/** The number of messages on their way that are refreshed at a time. */
const MAX_POLLED_MESSAGES = 12

/** The other sites, and the routes of messages to them. */
export const useSites = defineStore('sites', () => {
  const record = useRecord()
  const fetched = ref<SiteState[]>([])
  /** Sites declared lost arrive as events, before the next refresh of the list. */
  const list = computed(() => fetched.value.map((s) => { const lost = record.lost.get(s.site); return lost ? { ...s, lost } : s }))
  const failed = ref(false)
  const loaded = ref(false)
  const { names, members } = useSiteNames()
  /** The routes of waiting messages to each site, as last reported. */
  const ways = reactive(new Map<ID, CarriageInfo[]>())
  const followersByMessage = new Map<ID, number>()
  let listFollowers = 0

  async function load(): Promise<void> {
    if (!useSession().has('see_status')) return
    try {
      fetched.value = (await get<List<SiteState>>('/sites')).items ?? []
      for (const s of fetched.value) names.set(s.site, s.name)
      failed.value = false
      loaded.value = true
    } catch { failed.value = true }
  }
  async function loadWays(message: ID): Promise<void> {
    try {
      const found = (await get<List<CarriageInfo>>(`/messages/${message}/carriage`)).items ?? []
      for (const c of found) if (c.name) names.set(c.site, c.name)
      ways.set(message, found)
    } catch { /* the last report stays until the server answers */ }
  }

  let timer: ReturnType<typeof setInterval> | undefined
  function tick(): void {
    if (document.visibilityState === 'hidden' && !detached.size) return
    if (listFollowers) void load()
    for (const m of [...followersByMessage.keys()].slice(-MAX_POLLED_MESSAGES)) void loadWays(m)
  }
  function updateTimer(): void {
    const need = listFollowers > 0 || followersByMessage.size > 0
    if (need && !timer) timer = setInterval(tick, POLL_MS)
    else if (!need && timer) { clearInterval(timer); timer = undefined }
  }
  record.watch((ev) => {
    const l = ev.type === 'lost' ? ev.data : undefined
    if (!l) return
    // A lost site was heard again. With `ended_by`, a person only took the declaration back.
    if (l.heard && !l.ended_by) {
      useVoice().tones.sound('message')
      toast(i18n.global.t('lost.heard_again', { site: nameOf.value(l.site), t: span(l.heard - l.at) }), 'info', 30000)
    }
    if (listFollowers) void load()
  })
  useLink().on('up', () => { if (listFollowers || followersByMessage.size) tick(); else void load() })

  /** Keeps the list fresh until the returned function is called. */
  function follow(): () => void {
    listFollowers++
    void load()
    updateTimer()
    return () => { listFollowers--; updateTimer() }
  }
  /** Keeps the route of one message fresh until the returned function is called. */
  function followMessage(message: ID): () => void {
    followersByMessage.set(message, (followersByMessage.get(message) ?? 0) + 1)
    void loadWays(message)
    updateTimer()
    return () => {
      const n = (followersByMessage.get(message) ?? 1) - 1
      if (n > 0) followersByMessage.set(message, n)
      else { followersByMessage.delete(message); ways.delete(message) }
      updateTimer()
    }
  }
  const nameOf = computed(() => (site: number) => names.get(site) ?? `#${site}`)
  /** The duty rooms of the tree's other members. */
  const dutyRooms = computed(() => [...members.value].filter((s) => s !== useSession().site?.number)
    .map(dutyRoomOf).map((number) => ({ number, name: record.nameOf(number) })))
  function clear(): void { fetched.value = []; names.clear(); ways.clear(); loaded.value = false }

  return { list, failed, loaded, names, members, dutyRooms, ways, load, follow, followMessage, loadWays, nameOf, clear }
})
