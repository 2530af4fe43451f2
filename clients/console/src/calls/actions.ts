import { useFloor } from '../floor/store'
import { i18n } from '../i18n'
import { openDialog } from '../queue/dialog'
import { some, type Action } from '../queue/matter'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import type { CallInfo } from '../wire/types'
import { useCalls } from './store'
import TransferDialog from './TransferDialog.vue'
import { hasVideo } from './video'
import VideoDialog from './VideoDialog.vue'

const { t } = i18n.global

/** `by` is the user who handles a call. If that user's unit is the caller, they placed the call themselves. */
export const placedByHandler = (c: CallInfo): boolean => !!c.from && c.from === (c.by_unit ?? useRecord().people.get(c.by ?? ''))

/** A colleague has put an incoming call on hold, so this user may pick it up. */
export const heldByColleague = (c: CallInfo): boolean => c.state === 'held' && !useCalls().mine(c) && !placedByHandler(c)

/** A conversation's timer runs on during a hold. Any other shows how long the call has waited. */
export const timedFrom = (c: CallInfo): number => (['answered', 'held', 'in_group'].includes(c.state) && c.answered) || c.since

export const videoAction = (c: CallInfo): Action =>
  ({ label: t('calls.video.action'), testid: `call-${c.id}-video`, run: () => openDialog(VideoDialog, { id: c.id }) })

/** What this user can do with a call. `take` connects them to it. */
export function actionsOf(c: CallInfo): { take?: Action; others: Action[]; hang?: Action } {
  const [calls, session] = [useCalls(), useSession()]
  const [mine, waits, rings] = [calls.mine(c), calls.waiting.includes(c), calls.ringing.includes(c)]
  const [connected, who] = [mine && ['answered', 'held'].includes(c.state), calls.partyOf(c)]
  const action = (verb: string, run: () => unknown): Action => ({ label: t(`calls.${verb}`), testid: `call-${c.id}-${verb}`, run })
  const plain = (verb: 'answer' | 'pickup' | 'resume' | 'hold') => action(verb, () => calls.act(c.id, verb))
  const withTarget = (verb: 'transfer' | 'admit') => action(verb, () => openDialog(TransferDialog, { call: c, verb }))
  /** It asks first about a call that is somebody else's. */
  const ending = (verb: 'hang' | 'dismiss', asks: boolean) => action(verb, async () => {
    const returns = verb === 'dismiss' && c.returns
    const question = t(returns ? 'calls.dismiss_returns' : `calls.${verb}_sure`, { who, by: useRecord().personOf(c.by) })
    if (!asks || await ask(question, t(`calls.${verb}`), true)) await calls.act(c.id, returns ? 'return' : verb)
  })
  const hasMic = !!c.talk && useFloor().micAt === c.talk
  const mayHang = mine || (rings && !calls.waitsOutside(c)) || session.has('force_clear')
  return {
    take: some(rings && plain('answer'), (waits || heldByColleague(c)) && plain('pickup'),
      mine && c.state === 'held' && plain('resume'))[0],
    others: some(
      hasVideo(c) && session.has('admit_call') && videoAction(c),
      mine && c.state === 'answered' && !c.floor && action(hasMic ? 'mute' : 'unmute', () => calls.setMic(c, !hasMic)),
      mine && c.state === 'answered' && plain('hold'),
      (connected || waits) && withTarget('transfer'),
      connected && session.has('admit_call') && withTarget('admit'),
      c.state === 'in_group' && session.has('admit_call') && ending('dismiss', true)),
    hang: mayHang ? { ...ending('hang', !mine && !rings), label: t(waits ? 'calls.refuse' : 'calls.hang'), ends: true } : undefined,
  }
}
