import { watch } from 'vue'
import { useFloor } from '../floor/store'
import { useLink } from '../session/link'
import { useVoice } from '../voice/store'

/** So much missing speech may be a word. */
const WORD_MS = 300
const USUAL_PACKET_MS = 20
/** The pauses before each question. On a thin link the last packets may still be on their way. */
const PAUSES_MS = [200, 1500]

/**
 * Finds out whether speech has reached the server, since a network can fail without any sign. Call the result when
 * the speech begins, and the function that it returns when the speech has ended.
 */
export function useUplink(): () => () => Promise<boolean> {
  const [link, voice, floor] = [useLink(), useVoice(), useFloor()]
  /** The packets of this connection that the server lacked at the last count. */
  let missing = 0
  async function count(): Promise<number> {
    const sent = await voice.packetsSent()
    missing = Math.max(0, sent - Number((await link.ask('uplink')).packets))
    return missing
  }
  watch(() => voice.connected, () => { missing = 0 }, { flush: 'sync' })
  // A call's losses aren't those of the next press.
  watch(() => floor.openLine, (open) => { if (!open) count().catch(() => undefined) })

  async function arrived(missingBefore: number, connectedAt: number): Promise<boolean> {
    for (const ms of PAUSES_MS) {
      await new Promise((done) => setTimeout(done, ms))
      const lostMs = (await count() - missingBefore) * (voice.packet || USUAL_PACKET_MS)
      if (lostMs < WORD_MS) return voice.connected && voice.connectedAt === connectedAt
    }
    return false
  }
  return () => {
    const [before, connectedAt] = [missing, voice.connectedAt]
    return () => arrived(before, connectedAt).catch(() => false)
  }
}
