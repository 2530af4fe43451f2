import { defineStore } from 'pinia'
import { computed, shallowReactive } from 'vue'
import { useCalls } from '../calls/store'
import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { explain } from '../ui/fault'
import type { Level } from '../ui/level'
import { now } from '../ui/time'
import { toast } from '../ui/toast'
import { send, WireError } from '../wire/http'
import type { CallInfo, Radio, Verb } from '../wire/types'
import { digitsOf, keyOf } from './number'

type Command = Exclude<Verb, 'call'>
/** What has come of the last command. `text` is a function, so that it follows the language. */
export interface Outcome { level: Level; text: () => string; at: number; waiting?: boolean }

/** The server waits 20 s for a radio, which is longer than other requests may take. */
const COMMAND_MS = 30e3
const RIGHTS: Partial<Record<string, string>> = {
  call: 'dial_out', check: 'talk_anywhere', locate: 'talk_anywhere', stun: 'stun', revive: 'stun',
}
const { t } = i18n.global

const changesRadio = (verb: Command) => verb === 'stun' || verb === 'revive'

/** Unless a command was refused, the radio may have obeyed it without being heard. */
function failure(verb: Command, err: unknown): string {
  const wasRefused = err instanceof WireError && !err.transient && err.fault !== 'broken'
  // The server may end the request before the radio's time is over.
  const why = err instanceof WireError && err.reason === 'timeout' ? t('reason.radio_silent') : explain(err)
  const staysOwed = verb === 'stun' && err instanceof WireError && err.reason === 'radio_refused'
  if (staysOwed || (changesRadio(verb) && !wasRefused)) return t(`radios.unconfirmed.${verb}`, { why })
  return t('radios.failed', { verb: t(`radios.verb.${verb}`), why })
}

/** Calls and commands to single radios. An outcome stays when its card is closed. */
export const useRadios = defineStore('radios', () => {
  const session = useSession()
  const outcomes = shallowReactive(new Map<string, Outcome>())
  session.whenOther(() => outcomes.clear())

  const mayList = computed(() => session.has('talk_anywhere') || session.has('admin_objects'))
  const outcomeOf = (r: Radio): Outcome | undefined => outcomes.get(keyOf(digitsOf(r)))
  /** What the radio's system can do now, and this user may. */
  const verbsOf = (r: Radio): Verb[] => (r.can ?? []).filter((verb) => session.me?.rights?.some((right) => right === RIGHTS[verb]))

  function confirmStun(r: Radio): Promise<boolean> {
    const words = { radio: digitsOf(r), who: useRecord().nameOf(r.unit) }
    return ask(t(r.unit ? 'radios.stun_sure' : 'radios.stun_unowned_sure', words), t('radios.verb.stun'), true)
  }

  async function command(r: Radio, verb: Command): Promise<void> {
    if (outcomeOf(r)?.waiting || (verb === 'stun' && !await confirmStun(r))) return
    const note = (level: Level, text: () => string, waiting = false) =>
      outcomes.set(keyOf(digitsOf(r)), { level, text, waiting, at: now.value })
    note('dim', () => t('radios.waiting', { verb: t(`radios.verb.${verb}`) }), true)
    try {
      // Without an idempotency key, the command isn't repeated at another node.
      await send('POST', `/radios/${encodeURIComponent(r.system)}/${r.number}/${verb}`, undefined, {}, COMMAND_MS)
      note('good', () => t(`radios.done.${verb}`))
    } catch (err) {
      note('bad', () => failure(verb, err))
      // The card may be closed by now.
      if (changesRadio(verb)) toast(`${digitsOf(r)} ${failure(verb, err)}`, 'error')
    }
  }

  function call(r: Radio): Promise<CallInfo> {
    const calls = useCalls()
    return calls.place({ digits: digitsOf(r), real: !!r.unit && calls.hasRealAlert(r.unit) })
  }
  return { mayList, outcomeOf, verbsOf, call, command }
})
