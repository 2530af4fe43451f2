import { defineStore } from 'pinia'
import { computed, onScopeDispose, reactive, watch } from 'vue'
import { entryOf } from '../groups/orders'
import { i18n } from '../i18n'
import { isNew } from '../queue/matter'
import { useQueue } from '../queue/store'
import { inBook, siteOf } from '../record/find'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { nameWithSite } from '../sites/person'
import { attempt } from '../ui/fault'
import { useVoice } from '../voice/store'
import { post } from '../wire/http'
import type { ID, Message } from '../wire/types'
import { isOrdinary, type ShownMessage } from './message'
import { readerOf, waitsForReader } from '../record/inbox'
import { useMessages } from './store'

const SOUND_EVERY_MS = 10_000

/** The texts that need a human, and that no dispatcher has read. They concern every dispatcher, at any position. */
export const useOutside = defineStore('outside', () => {
  const [record, session, messages, voice] = [useRecord(), useSession(), useMessages(), useVoice()]
  const queue = useQueue()
  const { t } = i18n.global
  /** Messages that were read here without a quorum. The next node may not know that. */
  const readHere = reactive(new Set<ID>())
  /** The queue decides. A text that it doesn't know yet goes by its event, so that no plea waits for a request. */
  function waits(m: Message): boolean {
    if (readerOf(m) || readHere.has(m.id)) return false
    const part = queue.partOf(m.id)
    if (queue.hasJudged(m) && part) return isNew(part) && isText(m)
    return !queue.hasJudged(m) && waitsForReader(m) && !(part?.unread && !isNew(part))
  }
  const isText = (m: Message) => ['plea', 'text'].includes(queue.partOf(m.id)?.kind ?? '') || waitsForReader(m)
  const unread = computed(() => {
    if (!session.has('talk_anywhere')) return []
    const held = [...messages.held.values()].filter((m) => !record.messages.has(m.id))
    const texts = [...record.messages.values(), ...held].filter(waits)
    return [...texts, ...messages.flashes.filter(isOrderFromElsewhere)]
  })
  /** Further words in a matter that is taken sound once, unless they are words of distress. */
  const isFurther = (m: Message) => queue.itemOf(m.id)?.state === 'taken' && queue.partOf(m.id)?.kind === 'text'
  /** These sound until they are read. */
  const urgent = computed(() => unread.value.filter((m) => !isOrdinary(m) && !isFurther(m)))
  const orders = computed(() => unread.value.filter((m) => !isText(m)))
  /** The people with unread words. Lists of recipients mark them. */
  const writers = computed(() => new Set(unread.value.filter(isText).map((m) => m.from)))
  /**
   * Another site's order comes as a flash message to be signed for. It is listed here too, because a
   * dispatcher who isn't on the order's list would otherwise see it on one page at most.
   */
  function isOrderFromElsewhere(m: Message): boolean {
    const looksLikeOrder = !!m.sign && !m.plea && !m.unclear && !m.outside
    if (!looksLikeOrder || m.exercise) return false
    const fromOtherSite = !inBook(m.from) && siteOf(m.from) !== session.site?.number
    if (!fromOtherSite) return false
    const amOnItsList = [...record.rollcalls.values()].some((r) => r.message === m.id && entryOf(r, session.unit))
    return !amOnItsList
  }

  function senderOf({ outside, from, at }: Message): string {
    if (!outside) return nameWithSite(from, record.nameAt(from, at))
    const name = outside.name || t('queue.stranger')
    return (outside.texts ?? 1) > 1 ? t('warnings.outside.gathered', { name, n: outside.texts }) : name
  }
  async function read(m: ShownMessage): Promise<void> {
    // Another site's order is marked as read like any ordinary message.
    if (!isText(m)) return messages.read(messages.threadsOf(m)[0], (x) => x.id === m.id)
    if (m.held) { readHere.add(m.id); return }
    await attempt(async () => {
      const body = { recipient: messages.recipientOf(m), state: 'read' }
      if ((await post<{ held?: boolean }>(`/messages/${m.id}/receipts`, body)).held) readHere.add(m.id)
    })
  }

  let sounding: ReturnType<typeof setInterval> | undefined
  watch(() => urgent.value.length > 0, (on) => {
    clearInterval(sounding)
    if (on) sounding = setInterval(() => voice.tones.sound('message'), SOUND_EVERY_MS)
  }, { immediate: true })
  onScopeDispose(() => clearInterval(sounding))
  session.whenOther(() => readHere.clear())

  return { unread, urgent, orders, writers, senderOf, read }
})
