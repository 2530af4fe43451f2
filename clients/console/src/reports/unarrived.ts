import { defineStore } from 'pinia'
import { computed, shallowRef, watch } from 'vue'
import { useDuty } from '../duty/store'
import { useRecord } from '../record/store'
import { all } from '../wire/http'
import type { ID, UnarrivedReport } from '../wire/types'

/** A signed report of which nobody above has said yet that they have it. It has no delivery until the server has told. */
export type Unarrived = Omit<UnarrivedReport, 'delivery'> & Partial<Pick<UnarrivedReport, 'delivery'>>

/** The state of a link makes no event, so the list is read again at this interval until it is empty. */
const AGAIN_MS = 3000

export const isCutOff = (x: Unarrived): boolean => x.delivery?.state === 'unreachable'

/** The reports that haven't arrived above, the oldest first. */
export const useUnarrived = defineStore('unarrived', () => {
  const [record, duty] = [useRecord(), useDuty()]
  const list = shallowRef<Unarrived[]>([])
  /** Nothing is green before the first answer, or after a request has failed. */
  const known = shallowRef(false)
  let asked = 0
  let timer: ReturnType<typeof setTimeout> | undefined
  let latest = Promise.resolve()

  /** Resolves once the list is at least as new as this call, or is no longer known. */
  const load = (): Promise<void> => (latest = read())
  async function read(): Promise<void> {
    const mine = ++asked
    clearTimeout(timer)
    if (!record.loaded || !duty.reads) { list.value = []; known.value = false; return }
    const answer = await all<UnarrivedReport>('/unarrived-reports').catch(() => undefined)
    if (mine !== asked) return latest
    known.value = !!answer
    if (answer) list.value = answer.sort((a, b) => a.signed - b.signed)
    if (!answer || answer.length) timer = setTimeout(() => void load(), AGAIN_MS)
  }
  // The report's event comes before its chain's, so the chain is never green in between.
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
