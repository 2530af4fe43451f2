import { watch } from 'vue'
import { useCalls } from '../calls/store'
import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { isElsewhere } from '../sites/person'
import { attempt } from '../ui/fault'
import { toast } from '../ui/toast'
import { WireError } from '../wire/http'
import type { CallInfo, Num } from '../wire/types'
import { usePeople } from './store'

/** Calls a person at their console or telephone. If none rings or nobody answers, it dials their mobile. */
export async function callPerson(unit: Num, real = false): Promise<void> {
  const [calls, people] = [useCalls(), usePeople()]
  if (!people.contacts.has(unit) && !people.rings(unit)) await people.loadOne(unit).catch(() => undefined)
  const mobile = useSession().has('dial_out') ? people.mobilesOf(unit).at(0) : undefined
  const isReal = real || calls.nextIsReal || calls.hasRealAlert(unit)
  if (!mobile || !(people.rings(unit) || isElsewhere(unit))) { // only their own site knows what rings there
    await calls.place({ ...(mobile ? { digits: mobile } : { to: unit }), real: isReal })
    return
  }
  const words = { name: useRecord().nameOf(unit), number: mobile }
  const fallBack = () => {
    const onAnotherCall = calls.active.some((c) => c.state !== 'in_group')
    toast(i18n.global.t(onAnotherCall ? 'people.unanswered' : 'people.trying_mobile', words), 'warn')
    if (!onAnotherCall) void attempt(() => calls.place({ digits: mobile, real: isReal }))
  }
  try { whenUnanswered(await calls.place({ to: unit, real: isReal }), fallBack) } catch (err) {
    if (!(err instanceof WireError && err.status)) throw err // without a reply, the first call may be ringing
    fallBack()
  }
}

/** Calls f if the log says that a call wasn't answered, unless the dispatcher hung up or has logged out. */
function whenUnanswered({ id }: CallInfo, f: () => void): void {
  const [calls, record, caller] = [useCalls(), useRecord(), useSession().name]
  const LONGEST_RINGING_MS = 120e3
  const stop = watch(() => !calls.live.has(id) && record.calls.get(id), (logged) => {
    if (!logged) return
    stop()
    if (!logged.answered && calls.lastHungUp !== id && useSession().name === caller) f()
  })
  setTimeout(stop, LONGEST_RINGING_MS)
}
