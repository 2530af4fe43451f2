import { connection } from '../wire/peer'
import { SLOTS } from './slots'

/** What a page can send, in the order of the SDP's m-lines. */
export type What = 'camera' | 'screen'
export const whats: What[] = ['camera', 'screen']
/**
 * The layers that a page sends, smallest first. Each is twice as wide as the previous one. None is encoded
 * until the server reports a viewer.
 */
const layers: RTCRtpEncodingParameters[] = [4, 2, 1].map((scale, i) => ({ rid: String(i), scaleResolutionDownBy: scale, active: false }))

/** The number of m-lines created without a pause. */
const BATCH_SIZE = 4

/**
 * The peer connection for pictures, negotiated once: sixteen receive slots, a camera and a screen. Speech has
 * its own connection and doesn't depend on this one.
 */
export class PictureSession {
  readonly pc = connection()
  readonly receivers: RTCRtpReceiver[] = []
  /** Receives the sound of one source that is watched. */
  ear?: RTCRtpReceiver
  private senders = new Map<What, RTCRtpSender>()

  /** Resolves once all m-lines exist. They are added in batches, since adding blocks the main thread. */
  private readonly built: Promise<void>
  /** slots: how many sources can be watched. A phone that only films needs none. */
  constructor(slots = SLOTS) { this.built = this.build(slots) }

  private async build(slots: number): Promise<void> {
    const lineAdders = [
      ...Array.from({ length: slots }, () => () => { this.receivers.push(this.pc.addTransceiver('video', { direction: 'recvonly' }).receiver) }),
      ...whats.map((w) => () => {
        this.senders.set(w, this.pc.addTransceiver('video', { direction: 'sendonly', sendEncodings: layers.map((l) => ({ ...l })) }).sender)
      }),
      () => { this.ear = this.pc.addTransceiver('audio', { direction: 'recvonly' }).receiver },
    ]
    for (const [i, add] of lineAdders.entries()) {
      if (i && i % BATCH_SIZE === 0) await new Promise((r) => setTimeout(r)) // lets the page handle the talk key
      add()
    }
  }

  async offer(): Promise<string> {
    await this.built
    await this.pc.setLocalDescription(await this.pc.createOffer())
    return this.pc.localDescription?.sdp ?? ''
  }
  async answer(sdp: string): Promise<void> { if (this.pc.signalingState === 'have-local-offer') await this.pc.setRemoteDescription({ type: 'answer', sdp }) }

  async send(what: What, track: MediaStreamTrack | null): Promise<void> { await this.built; await this.senders.get(what)!.replaceTrack(track) }

  /** Sets an encoder's bit rate for a layer. 0: nobody watches it, so it isn't encoded. */
  async limit(what: What, layer: number, bps: number): Promise<void> {
    const sender = this.senders.get(what)
    const p = sender?.getParameters()
    const e = p?.encodings[layer]
    if (!sender || !p || !e) return
    e.active = bps > 0
    if (bps > 0) e.maxBitrate = bps
    await sender.setParameters(p).catch(() => undefined) // the connection was closed meanwhile
  }
  close(): void { this.pc.close() }
}
