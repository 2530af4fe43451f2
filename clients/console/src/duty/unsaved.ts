import { defineStore } from 'pinia'
import { reactive } from 'vue'
import { useDraft } from '../ui/draft'
import { WireError } from '../wire/http'
import { newID } from '../wire/id'
import type { ID } from '../wire/types'
import { useDuty } from './store'

/** `form` names the field in which the entry was typed, and `key` is its request's key. */
export interface UnsavedEntry { form: string; key: ID; text: string; incident?: ID; corrects?: ID }

/** The entries that the server hasn't confirmed. They are kept here, since their field may hold the next one. */
export const useUnsavedEntries = defineStore('unsavedEntries', () => {
  const [all] = useDraft<UnsavedEntry[]>('unsaved entries', () => [])
  const sending = reactive(new Set<ID>())
  const discard = (entry: UnsavedEntry) => { all.value = all.value.filter((x) => x.key !== entry.key) }

  /** The same words in the same field are the same entry, so a second try adds nothing. */
  function add(entry: Omit<UnsavedEntry, 'key'>): UnsavedEntry {
    const find = () => all.value.find((x) => x.form === entry.form && x.text === entry.text)
    if (!find()) all.value = [...all.value, { ...entry, key: newID() }]
    return find()!
  }
  async function send(entry: UnsavedEntry) {
    const { key, text, incident, corrects } = entry
    sending.add(key)
    try {
      const answer = await useDuty().write(text, { incident, corrects }, key)
      discard(entry)
      return answer
    } catch (err) {
      if (err instanceof WireError && !err.transient) entry.key = newID() // a refusal uses its key up
      throw err
    } finally { sending.delete(key) }
  }
  return { all, sending, add, send, discard }
})
