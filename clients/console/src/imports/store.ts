import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import type { Credential } from '../admin/sheets'
import { useSession } from '../session/store'
import { attempt } from '../ui/fault'
import { WireError, del, get, post, send } from '../wire/http'
import { newID } from '../wire/id'
import type { AccountSheet, Import, ImportLine, List } from '../wire/types'
import { explainImport } from './words'

/** The states in which the server works on an import. A 'checked' one waits for its user to start it. */
const BUSY = ['reading', 'running', 'waiting']
/** The value of `shownID` after a failed upload. With '', an older list would reappear and might be imported instead. */
const NONE = 'none'
const POLL_MS = 700
const UPLOAD_TIMEOUT_MS = 900000
/** The number of rows on a page. */
export const PAGE = 200

/** Imports of lists of people, and the account sheets that wait to be printed. */
export const useImports = defineStore('imports', () => {
  const session = useSession()
  const all = ref<Import[]>([])
  /** The ID of the import on the page, one of this user's own. */
  const shownID = ref('')
  const rows = ref<ImportLine[]>([])
  /** Whether only rows with errors, warnings or questions are listed. */
  const wrong = ref(false)
  /** The cursor of each page of rows visited, the current one last. */
  const pages = ref([0])
  /** The cursor of the next page, or 0 if there is none. */
  const next = ref(0)
  const sending = ref(false)
  /** The answers that aren't sent yet, by their questions' IDs. */
  const answers = ref<Record<string, string>>({})
  const current = computed(() => all.value.find((i) => i.id === shownID.value))
  const busy = computed(() => sending.value || BUSY.includes(current.value?.state ?? ''))
  /** The number of account sheets that wait to be printed. */
  const waiting = computed(() => all.value.reduce((n, i) => n + (BUSY.includes(i.state) ? 0 : i.sheets), 0))
  let timer = 0
  /** A stage is the shown import's ID and state. The rows are read again when it differs from `loadedStage`. */
  let loadedStage = ''
  const stage = () => (current.value ? `${current.value.id} ${current.value.state}` : '')
  const hasQuestions = () => current.value?.state === 'checked' && !!current.value.questions
  watch(() => session.phase, (p) => { if (p !== 'ready') { all.value = []; shownID.value = ''; rows.value = []; clearTimeout(timer) } })
  watch(shownID, () => { answers.value = {} })

  /** Reads the state of the imports, repeatedly while one is in progress. */
  async function follow(): Promise<void> {
    clearTimeout(timer)
    try { all.value = (await get<List<Import>>('/imports')).items ?? [] } catch (err) {
      if (!(err instanceof WireError) || !err.transient) return // after a transient error, the old list serves
    }
    // If no import is shown, return to an unfinished one of this user.
    shownID.value ||= all.value.find((i) => i.by === session.name && (BUSY.includes(i.state) || i.state === 'checked'))?.id ?? ''
    if (!current.value) loadedStage = ''
    else if (stage() !== loadedStage) await turn(0, wrong.value || hasQuestions())
    const again = all.value.some((i) => BUSY.includes(i.state)) || stage() !== loadedStage
    if (again) timer = window.setTimeout(() => void follow(), POLL_MS)
  }

  /**
   * Shows the page of rows that starts at `to`. It stays empty if the server no longer has the import's rows.
   */
  async function turn(to: number, onlyWrong = wrong.value): Promise<void> {
    wrong.value = onlyWrong
    const visitedAt = pages.value.indexOf(to)
    pages.value = visitedAt >= 0 ? pages.value.slice(0, visitedAt + 1) : [...pages.value, to]
    loadedStage = stage()
    try {
      const list = await get<List<ImportLine>>(`/imports/${shownID.value}/rows?limit=${PAGE}&cursor=${to}${onlyWrong ? '&wrong=1' : ''}`)
      rows.value = list.items ?? []
      next.value = Number(list.next ?? 0)
    } catch (err) {
      rows.value = []
      next.value = 0
      if (err instanceof WireError && err.transient) loadedStage = '' // makes `follow` read the rows again
    }
  }

  /** Uploads a file for the server to check. Nothing is imported before `start`. */
  async function choose(file: File): Promise<void> {
    sending.value = true
    rows.value = []
    shownID.value = ''
    const sent = await attempt(async () => {
      const res = await send('POST', `/imports?name=${encodeURIComponent(file.name)}`, file, {
        'Content-Type': 'application/octet-stream', 'Idempotency-Key': newID(),
      }, UPLOAD_TIMEOUT_MS)
      const created = (await res.json()) as Import
      all.value = [created, ...all.value]
      shownID.value = created.id
      wrong.value = false
    }, explainImport)
    sending.value = false
    if (!sent) shownID.value = NONE
    await follow()
  }

  const act = async (work: () => Promise<unknown>) => { await attempt(work, explainImport); await follow() }
  const start = () => act(() => post(`/imports/${shownID.value}/start`))
  /** Creates the groups that the list lacks. The server then checks it again, maybe before the next poll. */
  const makeGroups = (dispatchersAssign: boolean) => act(async () => {
    await post(`/imports/${shownID.value}/groups`, { dispatchers_assign: dispatchersAssign })
    loadedStage = ''
  })
  /** Sends the answers. The server then checks the list again. */
  const sendAnswers = () => act(async () => {
    await post(`/imports/${shownID.value}/answers`, { answers: answers.value })
    answers.value = {}
    loadedStage = ''
  })
  const stop = () => act(() => del(`/imports/${shownID.value}`))

  /** Fetches the waiting sheets of all imports. */
  async function sheets(): Promise<Credential[]> {
    const out: Credential[] = []
    for (const i of all.value.filter((x) => x.sheets && !BUSY.includes(x.state))) {
      for (let cursor = '0'; cursor;) { // the cursor is '' after the last page
        const list = await get<List<AccountSheet>>(`/imports/${i.id}/sheets?limit=1000&cursor=${cursor}`)
        out.push(...(list.items ?? []).map((s) => ({ ...s, imported: i.id })))
        cursor = list.next ?? ''
      }
    }
    return out
  }
  /** Reports sheets as printed. They can't be fetched again. */
  async function printed(list: Credential[]): Promise<boolean> {
    const ids = new Set(list.flatMap((c) => c.imported ?? []))
    const ok = await attempt(async () => { for (const id of ids) await post(`/imports/${id}/printed`) }, explainImport)
    await follow()
    return ok
  }
  return {
    all, current, rows, wrong, pages, next, busy, sending, waiting, answers,
    follow, turn, choose, makeGroups, sendAnswers, start, stop, sheets, printed,
  }
})
