import { h } from 'vue'
import FileButton from '../duty/FileButton.vue'
import { useFloor } from '../floor/store'
import { i18n } from '../i18n'
import { dotted, some, type Matter, type Source } from '../queue/matter'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import type { CallInfo } from '../wire/types'
import { actionsOf, heldByColleague, timedFrom } from './actions'
import { lacksParty, whyAlone } from './alone'
import { emergencyName, emergencyNumber } from './emergency'
import { useCalls } from './store'
import TalkButton from './TalkButton.vue'
import VideoNotes from './VideoNotes.vue'

const { t } = i18n.global

/** A row for each call that rings here, is this desk's, or can be picked up. */
export function useCallMatters(): Source {
  const [calls, record, session, floor] = [useCalls(), useRecord(), useSession(), useFloor()]
  function stateOf(c: CallInfo): string {
    if (calls.waitsOutside(c)) return t('calls.trunk_queue')
    if (calls.mine(c) && lacksParty(c)) return t(whyAlone(c))
    if (calls.mine(c) && c.state === 'answered' && !c.floor) return calls.micText(c)
    return dotted(t(`calls.state.${c.state}`), !calls.ringing.includes(c) && !!c.position && record.nameOf(c.position))
  }
  const own = () => calls.active.filter((c) => c.state !== 'in_group')
  function pinOf(c: CallInfo): Matter['pinned'] {
    if (calls.ringing.includes(c)) return 'rings'
    const withMic = own().find((x) => x.talk && x.talk === floor.micAt) // an open microphone shows on every page
    return c === (withMic ?? own().find((x) => x.state === 'answered') ?? own().at(0)) ? 'runs' : undefined
  }
  function detailOf(c: CallInfo, mine: boolean): Matter['detail'] {
    if (mine && c.state === 'answered' && c.floor && c.talk) return () => h(TalkButton, { talk: c.talk! })
    return c.video && (() => h(VideoNotes, { call: c }))
  }
  function row(c: CallInfo): Matter {
    const [{ take, others, hang }, who, waits] = [actionsOf(c), calls.partyOf(c), calls.waiting.includes(c)]
    const emergency = emergencyNumber(c.digits ?? '', session.site?.emergency)
    const [next, mine] = [take ?? hang, calls.mine(c) && !waits]
    const alone = mine && lacksParty(c)
    const tone = mine && !alone ? 'taken' : 'waiting'
    return {
      id: c.id, rank: emergency && waits ? 'plea' : 'call', tone: emergency && waits ? 'life' : tone, pinned: pinOf(c),
      title: dotted(t(waits ? 'calls.incoming' : 'calls.title'), who), since: timedFrom(c), exercise: c.exercise,
      line: dotted(emergency ? `${t(emergencyName(emergency))} ${emergency}` : !!c.digits && !who.includes(c.digits) && c.digits, stateOf(c),
        c.trunk, c.outside && t('calls.unverified')),
      news: alone ? t(whyAlone(c)) : undefined, next, actions: some(...others, hang !== next && hang),
      detail: detailOf(c, mine),
      more: mine ? () => h(FileButton, { thing: { kind: 'call', key: c.id }, title: who }) : undefined,
      attrs: { 'data-testid': `call-${c.id}`, 'data-state': c.state },
    }
  }
  return { rows: () => [...new Set([...calls.ringing, ...own(), ...calls.waiting, ...calls.list.filter(heldByColleague)])].map(row) }
}
