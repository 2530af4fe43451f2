import { watch } from 'vue'
import { i18n } from '../i18n'
import { openDialog } from '../queue/dialog'
import { dotted, type Drawer } from '../queue/matter'
import { useVoice } from '../voice/store'
import { useWarnings } from '../warnings/store'
import type { QueuePart, WarningArrival } from '../wire/types'
import ArrivalDialog from './ArrivalDialog.vue'
import { useArrivals } from './store'

const SOUND_EVERY_MS = 10_000
const { t } = i18n.global

const partOf = ({ id, at, title, colour, exercise }: WarningArrival): QueuePart =>
  ({ kind: 'held_warning', object: 'arrival', key: id, since: at, stage: 0, words: title, colour, exercise })

/** Draws a held warning. A sound repeats until a dispatcher has decided about all. */
export function useHeldRow(): Drawer {
  const [arrivals, warnings, voice] = [useArrivals(), useWarnings(), useVoice()]
  watch(() => warnings.writes && arrivals.held.length > 0, (waits, _, onEnd) => {
    if (!waits) return
    voice.tones.sound('ring')
    const timer = setInterval(() => voice.tones.sound('ring'), SOUND_EVERY_MS)
    onEnd(() => clearInterval(timer))
  }, { immediate: true })

  const draw: Drawer['draw'] = ([{ key, words, colour }]) => {
    const [received, title] = [arrivals.known.get(key), dotted(t('queue.kind.held_warning'), words)]
    const label = t(warnings.writes ? 'arrivals.decide' : 'queue.open')
    return {
      title, news: title, colour, line: received?.why && t(`arrivals.why.${received.why}`),
      next: received && { label, testid: 'held-open', run: () => openDialog(ArrivalDialog, { received }) },
    }
  }
  return { object: 'arrival', draw, standIns: (isQueueUnknown) => (isQueueUnknown ? arrivals.held.map(partOf) : []) }
}
