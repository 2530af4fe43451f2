/** Makes a peer connection for speech or pictures. Gathering ICE candidates early helps Chromium to find them. */
export const connection = (): RTCPeerConnection => new RTCPeerConnection({ bundlePolicy: 'max-bundle', rtcpMuxPolicy: 'require', iceCandidatePoolSize: 1 })

const GATHER_TIMEOUT_MS = 3000

/**
 * Calls renew if a connection has found no ICE candidate in time. Chromium doesn't search again, but a new
 * connection usually finds one.
 */
export function whenBlind(pc: RTCPeerConnection, renew: () => void): void {
  setTimeout(() => { if (pc.iceConnectionState === 'new') renew() }, GATHER_TIMEOUT_MS)
}
