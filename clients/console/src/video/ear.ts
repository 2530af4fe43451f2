import { defineStore } from 'pinia'
import { computed, ref, watch } from 'vue'
import { useLink } from '../session/link'
import { useSettings } from '../ui/settings'
import { explain } from '../ui/fault'
import { toast } from '../ui/toast'
import { useVoice } from '../voice/store'
import type { ID } from '../wire/types'
import { useVideo } from './store'

/** The volume of a camera while somebody talks in a group. */
const DUCKED_VOLUME = 0.15

/**
 * Plays a camera's microphone (现场声): only on request, and one at a time. Speech in groups stays louder.
 * The sound is muted while this desk's microphone is on the air, or the loudspeaker would feed it into the
 * group.
 */
export const useEar = defineStore('ear', () => {
  const [video, voice, link, settings] = [useVideo(), useVoice(), useLink(), useSettings()]
  const source = ref<ID>('')
  const player = new Audio()
  player.autoplay = true
  const slot = computed(() => (source.value ? video.slots.of(source.value) : -1))
  const volume = computed(() => {
    if (voice.speaking) return 0
    const somebodyTalks = voice.slots.some((s) => s)
    return somebodyTalks ? DUCKED_VOLUME : 1
  })

  const setListening = (n: number, on: boolean): Promise<unknown> => link.ask('listen', { slot: n, on })
  function stop(): void {
    if (slot.value >= 0) void setListening(slot.value, false).catch(() => undefined)
    source.value = ''
    player.srcObject = null
  }
  function toggle(id: ID): void {
    if (source.value === id) stop()
    else source.value = id
  }
  // Request the sound whenever the slot starts to show the source, also after a reconnect or a move to another node.
  watch(() => {
    // seat.now is set once the server has confirmed the slot. seat.n changes with each assignment of the slot,
    // and video.generation with each connection.
    const seat = video.slots.seats[slot.value]
    return seat?.now && source.value ? `${source.value}/${seat.n}/${video.generation}` : ''
  }, async (key) => {
    const track = video.ear()
    if (!key || !track) return
    player.srcObject = new MediaStream([track])
    void player.play().catch(() => undefined)
    try { await setListening(slot.value, true) } catch (err) { toast(explain(err), 'warn'); stop() }
  })
  watch(slot, (n) => { if (n < 0) stop() }) // the source is no longer shown
  watch(volume, (v) => { player.muted = v === 0; player.volume = v })
  watch(() => settings.speaker, (id) => { void player.setSinkId?.(id).catch(() => undefined) }, { immediate: true })
  return { source, volume, toggle, stop }
})
