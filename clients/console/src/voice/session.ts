import { connection } from '../wire/peer'
import { voiceCodecs, withOpusParameters } from './offer'

/**
 * The peer connection for speech: the microphone and the receive slots, negotiated once. The server reports
 * separately who talks on which slot.
 */
export class MediaSession {
  readonly pc = connection()
  private sender: RTCRtpSender
  private wanted: MediaStreamTrack | null = null
  private busy: Promise<void> = Promise.resolve()

  constructor(slots: number, onTrack: (slot: number, track: MediaStreamTrack) => void) {
    const codecs = voiceCodecs(RTCRtpReceiver.getCapabilities('audio')?.codecs ?? [])
    for (let slot = 0; slot < slots; slot++) {
      const t = this.pc.addTransceiver('audio', { direction: slot === 0 ? 'sendrecv' : 'recvonly' })
      if (codecs.length) t.setCodecPreferences?.(codecs) // Firefox before 128 offers all its codecs, Opus among them
      // The smallest possible delay, since this is a conversation.
      if ('jitterBufferTarget' in t.receiver) (t.receiver as { jitterBufferTarget: number | null }).jitterBufferTarget = 0
      onTrack(slot, t.receiver.track)
    }
    this.sender = this.pc.getTransceivers()[0].sender
  }

  /** Doesn't wait for ICE candidates: the server replies to the address that our packets come from. */
  async offer(): Promise<string> {
    const offer = await this.pc.createOffer()
    await this.pc.setLocalDescription({ type: 'offer', sdp: withOpusParameters(offer.sdp ?? '') })
    return this.pc.localDescription?.sdp ?? ''
  }

  async answer(sdp: string): Promise<void> {
    if (this.pc.signalingState === 'have-local-offer') await this.pc.setRemoteDescription({ type: 'answer', sdp })
  }

  /** Puts a track on the air, or none. Calls run in order, and only the last one counts. */
  air(track: MediaStreamTrack | null): Promise<void> {
    this.wanted = track
    this.busy = this.busy.then(async () => {
      if (this.sender.track !== this.wanted && this.pc.signalingState !== 'closed') await this.sender.replaceTrack(this.wanted)
    }).catch(() => undefined)
    return this.busy
  }

  /** The totals at the previous call of `level`. */
  private previousTotals = { energy: 0, duration: 0 }
  /** The level sent since the last call, from 0 to 1; undefined if the browser doesn't report it. */
  async level(): Promise<number | undefined> {
    const stats = await this.sender.getStats()
    const source = [
      ...stats.values(),
    ].find((s: RTCStats) => s.type === 'media-source') as { totalAudioEnergy?: number; totalSamplesDuration?: number } | undefined
    if (source?.totalAudioEnergy === undefined || source.totalSamplesDuration === undefined) return undefined
    const energy = source.totalAudioEnergy - this.previousTotals.energy
    const duration = source.totalSamplesDuration - this.previousTotals.duration
    this.previousTotals = { energy: source.totalAudioEnergy, duration: source.totalSamplesDuration }
    return duration > 0 ? Math.sqrt(Math.max(0, energy) / duration) : 0
  }

  /** How many packets of the microphone have left. It is 0 if the browser doesn't report that. */
  async packetsSent(): Promise<number> {
    const stats = [...(await this.sender.getStats()).values()] as RTCOutboundRtpStreamStats[]
    return stats.find((s) => s.type === 'outbound-rtp')?.packetsSent ?? 0
  }

  close(): void { this.pc.close() }
}
