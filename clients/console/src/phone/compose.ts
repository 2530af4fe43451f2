import { defineStore } from 'pinia'
import { ref } from 'vue'
import type { Place } from '../map/geo'
import { useVoice } from '../voice/store'
import type { Num } from '../wire/types'
import { useAccount } from './account'
import { useAnswer } from './answer'
import { record } from './note'
import { dutyRoom } from './origin'
import type { Kept } from './outbox/item'
import { useOutbox } from './outbox/store'
import { useRadio } from './radio'
import { words } from './words'

const DRAFT = 'guantong.draft'
/** Coordinates as text, such as "30.12345, 104.12345". The console recognises this form in a message. */
export const spoken = (p: Place): string => `${p.lat.toFixed(5)}, ${p.lon.toFixed(5)}`

/** The message being written. Its text is saved, since Android may kill the page while the camera is open. */
export const useCompose = defineStore('compose', () => {
  const outbox = useOutbox()
  const radio = useRadio()
  const text = ref(localStorage.getItem(DRAFT) ?? '')
  /** Whether each photo is also sent in full size, after everything else. */
  const original = ref(false)
  /** The phone had no room for the last message. */
  const full = ref(false)
  const recording = ref<{ stop: () => Promise<Kept | undefined> }>()
  // `answered`: the personal message being replied to. `alone`: the reply goes to its sender only.
  const { answered, alone, decline } = useAnswer(() => !!text.value || !!recording.value)
  function recipients(): Num[] {
    if (!answered.value) return radio.group ? [radio.group] : [] // without recipients the duty room gets it
    const asker = answered.value.from_position || answered.value.from // a position outlasts a change of shift
    return alone.value ? [asker] : [asker, radio.group || dutyRoom(useAccount().unit)]
  }
  /** Sets the draft and saves it. */
  function note(value: string): void { text.value = value; localStorage.setItem(DRAFT, value) }

  /**
   * Puts a message into the outbox, and returns whether the phone could store it. `fit`: shrink its pictures
   * for the link. `later`: send it last.
   */
  async function keep(to: Num[], what: string, files: Kept[], fit: boolean, later = false): Promise<boolean> {
    try {
      await outbox.write({
        kind: 'message', to, text: what, precedence: 'routine', files: files.length, fit, ...(later ? { later } : {}),
      }, files.length ? files : undefined)
      full.value = false
      return true
    } catch { full.value = true; return false }
  }
  async function send(): Promise<void> {
    const what = text.value.trim()
    if (!what) return
    const stored = await keep(recipients(), what, [], false)
    if (stored && text.value.trim() === what) note('') // the user may have typed on meanwhile
  }
  async function report(kind: string, place?: Place): Promise<void> {
    const draft = text.value.trim()
    const what = [`【${kind}】${draft}`, place ? words.value.write.place(spoken(place)) : ''].filter(Boolean).join('\n')
    const stored = await keep(recipients(), what, [], false)
    if (stored && text.value.trim() === draft) note('')
  }
  async function photos(files: Iterable<File>): Promise<void> {
    for (const f of files) {
      let data: ArrayBuffer
      try { data = await f.arrayBuffer() } catch { continue } // the phone has taken the file away
      await photo({ name: f.name || 'photo.jpg', type: f.type || 'image/jpeg', data })
    }
  }
  async function photo(file: Kept): Promise<boolean> {
    const to = recipients()
    const kept = await keep(to, words.value.write.photo_text, [file], true)
    if (kept && original.value) await keep(to, words.value.write.original_text, [file], false, true)
    return kept
  }

  /** Starts recording a voice note. */
  function speak(): void {
    const track = useVoice().microphone()
    if (track && !recording.value) recording.value = record(track, words.value.write.note)
  }
  /** Ends the voice note and sends it. */
  async function spoke(): Promise<void> {
    const [mine, to] = [recording.value, recipients()]
    recording.value = undefined
    const file = await mine?.stop()
    if (file) await keep(to, words.value.write.voice_text, [file], false)
  }
  return { text, original, full, recording, answered, alone, decline, note, send, report, photos, photo, speak, spoke }
})
