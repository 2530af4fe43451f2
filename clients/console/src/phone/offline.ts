import { defineStore } from 'pinia'
import { computed, ref, shallowRef, watch } from 'vue'
import { useFloor } from '../floor/store'
import { useVoice } from '../voice/store'
import type { Num } from '../wire/types'
import { useAccount } from './account'
import { usePhoneCalls } from './calls/calls'
import { useAddress } from './chat/address'
import { chatOfCall } from './chat/entries'
import { useChats } from './chat/store'
import { useCompose } from './compose'
import { useEmergency } from './emergency'
import { record } from './note'
import type { Kept } from './outbox/item'
import { UnfinishedNote } from './outbox/unfinished'
import { useRadio } from './radio'
import { useUplink } from './uplink'
import { zh } from './phone_texts'
import { words } from './words'

/** The causes for which speech doesn't get to the server. A refusal by the floor isn't among them. */
const NO_WAY = ['link_lost', 'media_down', 'media_absent', 'no_answer', 'nothing_selected']

/** The recording of one press. */
interface Take extends ReturnType<typeof record> {
  chat: Num; to: Num[]; since: number; arrived: () => Promise<boolean>; unfinished: UnfinishedNote
  /** `beganLive`: the key didn't say at once that it records. `cut`: the page has noticed a failure. */
  beganLive: boolean; cut: boolean
}

/**
 * Records every press of a talk key from its start. Unless the server has got the speech, the outbox sends all of
 * it as a voice note.
 */
export const useOfflineTalk = defineStore('offline-talk', () => {
  const [floor, voice, compose, radio, account] = [useFloor(), useVoice(), useCompose(), useRadio(), useAccount()]
  const [calls, { recipients }, watchUplink] = [usePhoneCalls(), useAddress(), useUplink()]
  const inCall = () => !!floor.answering?.startsWith('call:')
  const able = computed(() => compose.canRecord && !account.disabled && (!inCall() || !!calls.own))
  const noWay = computed(() => NO_WAY.includes(String(voice.canTalk)))
  /** The next press would only record. */
  const offered = computed(() => able.value && noWay.value)
  /** The conversation that would get its note. */
  const chat = computed(() =>
    (inCall() && calls.own ? chatOfCall(calls.own, account.unit) : Number(floor.answering ?? radio.group)))
  const phase = computed(() => {
    const { state, cause } = floor.view
    if (state === 'requesting' || state === 'granted') return noWay.value ? 'cut' : 'live'
    return state === 'denied' && NO_WAY.includes(cause) ? 'cut' : 'silent'
  })
  const take = shallowRef<Take>()
  /** The key is held, and nobody hears it. */
  const recording = computed(() => (phase.value === 'cut' ? take.value : undefined))
  /** The conversation that has missed words which the user took for heard, until the user has read that. */
  const missedBy = ref<Num>()

  function begin(): Take | undefined {
    const track = voice.microphone()
    if (!track || !able.value) return undefined
    const keep = (soFar: () => Promise<Kept>) => {
      if (t.cut) void t.unfinished.keep(needsCopy(t) ? [t.to, []] : [t.to], soFar)
    }
    const t: Take = {
      ...record(track, words.value.write.note, keep), chat: chat.value, since: Date.now(), arrived: watchUplink(),
      // No group gets a copy of a private call's words. Without any group they go to the duty room.
      to: inCall() ? [chat.value] : recipients(chat.value).filter(Boolean),
      beganLive: phase.value === 'live', cut: false, unfinished: new UnfinishedNote(),
    }
    return t
  }
  /** The desks announce only what goes to the duty room. It gets a copy, so that the group needn't sign for it. */
  const needsCopy = (t: Take) => !!useEmergency().progress && t.to.length > 0 && !t.to.includes(useChats().duty)
  async function finish(t: Take): Promise<void> {
    const phone = account.phone?.id
    const [file, arrived] = await Promise.all([t.stop(), !t.cut && t.arrived()])
    if (!file || arrived || account.disabled || account.phone?.id !== phone) return
    const stored = await compose.enqueue(t.to, zh.write[t.beganLive ? 'cut_text' : 'voice_text'], [file])
    if (needsCopy(t)) await compose.enqueue([], zh.write.sos_text, [file], { sos: true })
    if (!t.beganLive) return
    if (stored) missedBy.value = t.chat
    navigator.vibrate?.([90, 60, 90])
    if (phase.value === 'silent') voice.tones.sound('nobody')
  }
  watch(phase, (now) => {
    if (now === 'silent') {
      const ended = take.value
      if (ended) void finish(ended).finally(() => ended.unfinished.drop())
      take.value = undefined
      return
    }
    take.value ??= begin()
    if (take.value && now === 'cut') take.value.cut = true
  })
  const nameOf = (n: Num): string => (n ? useChats().nameOf(n) : words.value.write.duty_room)
  return { offered, chat, recording, missedBy, nameOf }
})
