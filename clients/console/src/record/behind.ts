import { ref } from 'vue'
import { serverTime } from '../ui/time'
import { get } from '../wire/http'
import type { Alert, Event, ID, List } from '../wire/types'

/** An event of this age shows that others wait behind it. */
const BEHIND_MS = 3000
const FETCH_EVERY_MS = 2000
/** So many old events in a row are a backlog. A few may only have been held, or stamped by a wrong clock. */
const BACKLOG = 200
const STATES = ['raised', 'acknowledged', 'cleared']

/** Lets alerts overtake a backlog of events, such as that of a large import, by fetching them. */
export function overtakingAlerts(alerts: Map<ID, Alert>, apply: (ev: Event) => void) {
  const behind = ref(false)
  /** The alerts that are shown ahead of their events. */
  const ahead = new Set<ID>()
  let oldEvents = 0

  /** How much further a version of an alert is than the one shown. */
  function lead(a: Alert): number {
    const shown = alerts.get(a.id)
    if (!shown) return a.state === 'cleared' ? 0 : 1
    return STATES.indexOf(a.state) - STATES.indexOf(shown.state) || (a.presses ?? 0) - (shown.presses ?? 0)
      || a.stage - shown.stage
  }

  async function fetchWhileBehind(): Promise<void> {
    behind.value = true
    for (let seen = 0; oldEvents >= BACKLOG && oldEvents !== seen;) {
      seen = oldEvents
      const newest = await get<List<Alert>>('/alerts?limit=100').catch(() => undefined)
      for (const a of newest?.items ?? []) {
        if (lead(a) <= 0) continue
        ahead.add(a.id)
        apply({ type: 'alert', key: a.id, data: a, seq: 0, at: a.raised })
      }
      await new Promise((done) => setTimeout(done, FETCH_EVERY_MS))
    }
    behind.value = false
  }

  /** Takes each event in its turn. Returns false for one that would turn a fetched alert back. */
  function admit(ev: Event): boolean {
    oldEvents = (serverTime() ?? 0) - ev.at > BEHIND_MS ? oldEvents + 1 : 0
    if (oldEvents >= BACKLOG && !behind.value) void fetchWhileBehind()
    if (ev.type !== 'alert' || !ev.data || !ahead.has(ev.key)) return true
    if (lead(ev.data) < 0) return false
    ahead.delete(ev.key)
    return true
  }
  return { behind, admit }
}
