import { i18n } from '../i18n'
import { useRecord } from '../record/store'
import { toast } from '../ui/toast'
import { useVoice } from '../voice/store'
import type { Attendee, Indication } from '../wire/types'

/** The chair grants the floor by unmuting and by lowering the hand. Both arrive within this time, in either order. */
const GRANT_WINDOW_MS = 3000

/**
 * Tells this person when it is their turn to speak. Unmuting by the chair doesn't open the microphone, so the
 * person has to be told.
 */
export class Word {
  private handWasUp = false // at the last event
  private announcedAt = 0 // when the person was last told to speak

  /** `isMe` recognises this person in the joined conference. `shut` closes the microphone. */
  constructor(isMe: (a: Attendee) => boolean, private shut: () => void) {
    // If the person wasn't muted, the only sign is that the chair lowers the raised hand.
    useRecord().watch((ev) => {
      const a = ev.type === 'attendee' ? ev.data : undefined
      if (!a || !isMe(a)) return
      // The chair's grant sets both flags at the same time. A person who lowers their own hand sets only one.
      const loweredByChair = !a.hand.on && !a.muted.on && a.muted.at === a.hand.at
      if (this.handWasUp && loweredByChair) this.announceTurn()
      this.handWasUp = a.hand.on
    })
  }

  /** Handles what the server says about this microphone. */
  take(i: Indication): void {
    const { t } = i18n.global
    if (i.kind === 'revoked' && i.cause === 'muted') { this.shut(); toast(t('conference.muted_you'), 'warn') }
    if (i.kind !== 'granted' || i.cause !== 'unmuted') return
    if (this.handWasUp || Date.now() - this.announcedAt < GRANT_WINDOW_MS) this.announceTurn()
    else toast(t('conference.unmuted_you'))
  }
  forget(): void { this.handWasUp = false }

  /** Announces the turn with a tone and a toast, once for each grant. */
  private announceTurn(): void {
    this.handWasUp = false
    if (Date.now() - this.announcedAt < GRANT_WINDOW_MS) return
    this.announcedAt = Date.now()
    useVoice().tones.sound('grant')
    toast(i18n.global.t('conference.your_word'), 'info', 15000)
  }
}
