import { defineStore } from 'pinia'
import { computed, ref, shallowRef } from 'vue'
import type { Place } from '../map/geo'
import { useDraft } from '../ui/draft'
import { useVoice } from '../voice/store'
import type { Num } from '../wire/types'
import { ANY_CHAT, useAccount } from './account'
import { useAddress } from './chat/address'
import { record } from './note'
import { dutyRoom } from './origin'
import type { Kept } from './outbox/item'
import { useOutbox } from './outbox/store'
import { UnfinishedNote } from './outbox/unfinished'
import { zh } from './phone_texts'
import { useRadio } from './radio'
import { useView } from './view'
import { words } from './words'

/** Coordinates as text, such as "30.12345, 104.12345". The console recognises this form in a message. */
export const spoken = (p: Place): string => `${p.lat.toFixed(5)}, ${p.lon.toFixed(5)}`
// Our own words are sent in Chinese. Each page shows them in its reader's language: see `phoneWords`.
const withPlace = (text: string, place?: Place) => (place ? `${text}\n${zh.write.place(spoken(place))}` : text)

/** The messages being written. Their texts are saved, since Android may kill the page while the camera is open. */
export const useCompose = defineStore('compose', () => {
  const [outbox, radio, view, account, voice] = [useOutbox(), useRadio(), useView(), useAccount(), useVoice()]
  const { recipients } = useAddress()
  /** The conversation that is written to: the open one, else that of the chosen group. */
  const chat = computed(() => view.chat ?? (radio.group || dutyRoom(account.unit)))
  const [{ value: drafts }] = useDraft<Record<Num, string>>('chats', () => ({}))
  const text = computed(() => drafts[chat.value] ?? drafts[ANY_CHAT] ?? '')
  /** Whether each photo is also sent in full size, after everything else. */
  const original = ref(false)
  /** The phone had no room for the last message. */
  const full = ref(false)
  /** The voice note that is being recorded. */
  const recording = shallowRef<ReturnType<typeof record> & { to: Num[]; since: number; unfinished: UnfinishedNote }>()
  const canRecord = computed(() => voice.mic === 'ready' && typeof MediaRecorder !== 'undefined')

  /** Sets a conversation's draft. */
  function note(value: string, of = chat.value): void {
    delete drafts[ANY_CHAT]
    if (value) drafts[of] = value; else delete drafts[of]
  }

  /**
   * Puts a message into the outbox, and returns whether the phone could store it. `fit`: shrink its pictures
   * for the link. `later`: send it last. `sos`: it was spoken during a call for help.
   */
  async function enqueue(to: Num[], body: string, files: Kept[], { fit = false, later = false, sos = false } = {}) {
    try {
      await outbox.write({
        kind: 'message', to, text: body, precedence: 'routine', files: files.length, fit, ...(later ? { later } : {}),
        ...(sos ? { sos } : {}),
      }, files.length ? files : undefined)
      full.value = false
      return true
    } catch { full.value = true; return false }
  }
  async function sendDraftAs(body: string, of = chat.value, partner = of): Promise<void> {
    const draft = drafts[of]
    const stored = !!body && await enqueue(recipients(partner), body, [])
    if (stored && drafts[of] === draft) note('', of) // the user may have typed on meanwhile
  }
  /** Sends the draft of a conversation that needn't be open. */
  const sendDraft = (of: Num, partner: Num) => sendDraftAs(drafts[of]?.trim() ?? '', of, partner)
  const send = () => sendDraftAs(text.value.trim())
  /** Sends the draft as an ordinary message, headed by `kind` and followed by the user's coordinates. */
  const report = (kind: string, place?: Place) => sendDraftAs(withPlace(`【${kind}】${text.value.trim()}`, place))
  /** The site knows the text as a call for help. */
  const askForSupport = (to: Num, place?: Place) => enqueue([to], withPlace(zh.status.plea, place), [])

  async function photos(files: Iterable<File>): Promise<void> {
    const to = recipients(chat.value) // the user may leave the conversation while the files are read
    for (const f of files) {
      let data: ArrayBuffer
      try { data = await f.arrayBuffer() } catch { continue } // the phone has taken the file away
      await photo({ name: f.name || 'photo.jpg', type: f.type || 'image/jpeg', data }, to)
    }
  }
  async function photo(file: Kept, to = recipients(chat.value)): Promise<boolean> {
    const stored = await enqueue(to, zh.write.photo_text, [file], { fit: true })
    if (stored && original.value) await enqueue(to, zh.write.original_text, [file], { later: true })
    return stored
  }

  /** Starts recording a voice note for a conversation. */
  function speak(of = chat.value): void {
    const track = voice.microphone()
    if (!track || recording.value) return
    const [to, unfinished] = [recipients(of), new UnfinishedNote()]
    const recorder = record(track, words.value.write.note, (soFar) => void unfinished.keep([to], soFar))
    recording.value = { ...recorder, to, since: Date.now(), unfinished }
  }
  /** Ends the voice note and sends it. */
  async function spoke(): Promise<void> {
    const recorder = recording.value
    recording.value = undefined
    const file = await recorder?.stop()
    if (recorder && file) await enqueue(recorder.to, zh.write.voice_text, [file])
    recorder?.unfinished.drop()
  }
  return {
    chat, drafts, text, original, full, recording, canRecord,
    note, enqueue, send, sendDraft, report, askForSupport, photos, photo, speak, spoke,
  }
})
