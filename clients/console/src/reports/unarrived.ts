import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { useDuty } from '../duty/store'
import { useRecord } from '../record/store'
import { all } from '../wire/http'
import type { ID, UnarrivedReport } from '../wire/types'

/** A signed report that the site above hasn't acknowledged. `delivery` is absent until the server reports it. */
export type Unarrived = Omit<UnarrivedReport, 'delivery'> & Partial<Pick<UnarrivedReport, 'delivery'>>

/** The state of a link makes no event, so the list is read again at this interval until it is empty. */
const POLL_MS = 3000

export const isCutOff = (x: Unarrived): boolean => x.delivery?.state === 'unreachable'

/** The reports that haven't arrived above, the oldest first. */
export const useUnarrived = defineStore('unarrived', () => {
  const [record, duty] = [useRecord(), useDuty()]
  const list = shallowRef<Unarrived[]>([])
  /** False before the first reply and after a failed request. No report is shown as arrived meanwhile. */
  const known = shallowRef(false)
  let lastRequest = 0
  let timer: ReturnType<typeof setTimeout> | undefined
  let latest = Promise.resolve()

  /** Resolves once the list is at least as new as this call, or is no longer known. */
  const load = (): Promise<void> => (latest = read())
  async function read(): Promise<void> {
    const thisRequest = ++lastRequest
    clearTimeout(timer)
    if (!record.loaded || !duty.reads) { list.value = []; known.value = false; return }
    const answer = await all<UnarrivedReport>('/unarrived-reports').catch(() => undefined)
    if (thisRequest !== lastRequest) return latest
    known.value = !!answer
    if (answer) list.value = answer.sort((a, b) => a.signed - b.signed)
    if (!answer || answer.length) timer = setTimeout(() => void load(), POLL_MS)
  }
  // A report's event precedes its chain's. Listing it at once keeps the chain from briefly looking delivered.
  record.watch((ev) => {
    const r = ev.type === 'report' ? ev.data : undefined
    if (!r?.signed || r.incoming) return
    const others = list.value.filter((x) => x.report !== r.id)
    const signed = { ...r, signed: r.signed, report: r.id, title: r.form.title }
    list.value = r.state === 'signed' ? [...others, signed] : others
    void load()
  })
  watch(() => record.loaded && duty.reads, load, { immediate: true })

  const of = (incident: ID): Unarrived | undefined => list.value.find((x) => x.incident === incident)
  const cutOff = computed(() => list.value.filter(isCutOff))
  return { list, known, of, cutOff, load }
})
