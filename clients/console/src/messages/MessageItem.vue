<script setup lang="ts">
import { siteOf } from '../record/find'
import Icon from '../ui/Icon.vue'
import { computed, ref } from 'vue'
import LiveDelivery from '../delivery/LiveDelivery.vue'
import PersonName from '../people/PersonName.vue'
import HomeSite from '../sites/HomeSite.vue'
import { nameOrSite, userBeside } from '../sites/person'
import { useRecord } from '../record/store'
import Precedence from '../ui/Precedence.vue'
import { attempt } from '../ui/fault'
import { octets, stamp } from '../ui/time'
import type { Attachment, Receipt } from '../wire/types'
import { receiptStates, type ShownMessage } from './message'
import { base, follow as followLink } from '../wire/http'
import { nodes } from '../wire/nodes'
import FileWays from '../thin/FileWays.vue'
import { useSession } from '../session/store'
import { linksIn } from '../video/links'
import SourceLinks from '../video/SourceLinks.vue'
import CarriageLine from './CarriageLine.vue'
import ComingFile from './ComingFile.vue'
import LongText from './LongText.vue'
import SignList from './SignList.vue'
import VoiceNote from './VoiceNote.vue'
import { pathOf, usePreviews } from './previews'
import { textOf } from './text'
import FileButton from '../duty/FileButton.vue'
import { useOutside } from './outside'
import { useMessages } from './store'
import RealMark from '../plans/RealMark.vue'

const props = defineProps<{ message: ShownMessage; showTo?: boolean }>()
const messages = useMessages()
const record = useRecord()
const open = ref(false)
const m = computed(() => props.message)
const mine = computed(() => messages.isMine(m.value))
const session = useSession()
/**
 * The writer sees whom a message hasn't reached. If it was written at a position of this site, all dispatchers
 * see that, since colleagues and the next shift must follow it up.
 */
const showsDelivery = computed(() => mine.value
  || (session.has('talk_anywhere') && siteOf(m.value.from_position ?? 0) === session.site?.number))
const receipts = computed<Receipt[]>(() => [...(record.receipts.get(m.value.id)?.values() ?? [])])
/** How many recipients have reached at least each state after 'accepted': delivered, read, signed. */
const receiptCounts = computed(() => receiptStates.slice(1)
  .map((s) => ({ s, n: receipts.value.filter((r) => receiptStates.indexOf(r.state) >= receiptStates.indexOf(s)).length }))
  .filter((c) => c.n))
/** LiveDelivery has all other figures. For a message that must be confirmed, only those count. */
const readCount = computed(() => (m.value.sign ? 0 : receiptCounts.value.find((c) => c.s === 'read')?.n))
/** For our own message, the furthest state of any recipient. For another's, the state of our own receipt. */
const furthestState = computed(() => {
  if (!mine.value) return messages.receiptOf(m.value, messages.recipientOf(m.value))?.state ?? 'accepted'
  return receiptCounts.value.at(-1)?.s ?? 'accepted'
})
const sender = computed(() => (m.value.outside
  ? useOutside().senderOf(m.value)
  : record.nameAt(m.value.from, m.value.at) || record.personAt(m.value.by, m.value.at)))
/** Other sites' positions have no names here. */
const position = computed(() => record.positions.get(m.value.from_position ?? 0))
const isCalledOff = computed(() => !!record.rollcalls.get(m.value.order ?? '')?.called_off)
const mustSign = computed(() => messages.mustSign(m.value))
const url = (a: Attachment) => base + pathOf(a)
/** The progress of an attachment that hasn't arrived from another site yet. */
const transferOf = (a: Attachment) => record.contents.get(a.hash)
const previewURLs = usePreviews(() =>
  (m.value.attachments ?? []).filter((a) => !transferOf(a) && (isPhoto(a) || isSound(a) || playsInPlace(a))))
/**
 * Clips play in place, unless the page has moved to another node: there the whole file would be fetched
 * first.
 */
function playsInPlace(a: Attachment): boolean { return a.type === 'video/mp4' && !nodes.away }
function isSound(a: Attachment): boolean { return a.type.startsWith('audio/') }
function isPhoto(a: Attachment): boolean { return /^image\/(jpeg|png|webp|gif|avif|bmp)$/.test(a.type) }
async function toggleDetails() {
  open.value = !open.value
  if (open.value) await attempt(() => record.loadReceipts(m.value.id))
}
</script>

<template>
  <article
    class="msg" :class="{ mine, must: mustSign, urgent: m.precedence.startsWith('flash') }"
    :data-testid="`message-${m.id}`" :data-receipt="messages.held.has(m.id) ? 'held' : furthestState"
    :data-from="m.from"
  >
    <header class="row">
      <b>
        {{ position ? `${position.name} · ` : '' }}<PersonName :unit="m.from" :name="sender" />
        <HomeSite v-if="m.from" :number="m.from" />
      </b>
      <span v-if="showTo || m.to.length > 1" class="dim">→ {{ m.to.map(nameOrSite).join('、') }}</span>
      <Precedence :value="m.precedence" />
      <span v-if="m.exercise" class="chip">{{ $t('exercise.mark', { name: m.exercise }) }}</span>
      <RealMark v-if="m.real || m.precedence.startsWith('flash')" :mark="m.exercise" />
      <span v-if="m.sign" class="chip warn">{{ $t('messages.sign_wanted') }}</span>
      <span v-if="messages.held.has(m.id)" class="chip warn" :title="$t('messages.held')">{{ $t('messages.unsynced') }}</span>
      <span v-if="m.vouch" class="chip" :class="{ bad: m.vouch.refuted }" data-testid="vouch">
        {{ $t(m.vouch.refuted ? 'messages.refuted' : 'messages.vouched', { name: m.vouch.name }) }}
      </span>
      <span v-if="m.expired" class="chip bad">{{ $t(isCalledOff ? 'messages.called_off' : 'messages.expired') }}</span>
      <small class="dim">{{ stamp(m.at) }}</small>
    </header>
    <LongText v-if="m.text" :text="textOf(m)" />
    <SourceLinks v-if="linksIn(m.text).length" :text="m.text" :message="m.id" />
    <div v-for="a in m.attachments ?? []" :key="a.hash" class="file">
      <ComingFile v-if="transferOf(a)" :file="a" :content="transferOf(a)!" />
      <template v-else>
        <a v-if="isPhoto(a)" :href="url(a)" target="_blank" rel="noopener" @click="followLink($event, pathOf(a), a.name)">
          <img :src="previewURLs[a.hash]" :alt="a.name" loading="lazy" />
        </a>
        <VoiceNote v-else-if="isSound(a) && previewURLs[a.hash]" :url="previewURLs[a.hash]" />
        <video v-else-if="playsInPlace(a) && previewURLs[a.hash]" :src="previewURLs[a.hash]" controls muted playsinline preload="metadata"></video>
        <a :href="url(a)" :download="a.name" @click="followLink($event, pathOf(a), a.name)"><Icon name="clip" /> {{ a.name }}</a> <small
          class="dim"
        >{{ octets(a.size) }}</small>
      </template>
    </div>
    <LiveDelivery v-if="!m.held && (showsDelivery || open)" :id="m.id" />
    <CarriageLine :message="m.id" :open="open" />
    <FileWays v-if="showsDelivery && m.attachments?.length && !m.held" :message="m.id" :sent="m.at" />
    <SignList v-if="showsDelivery && m.sign && !m.held" :message="m" :open="open" />
    <footer class="row">
      <button v-if="mustSign" class="primary" :data-testid="`message-${m.id}-sign`" @click="attempt(() => messages.receipt(m, 'signed'))">
        <Icon name="pen" /> {{ $t('messages.sign') }}
      </button>
      <small v-if="m.held" class="warn">{{ $t('messages.held') }}</small>
      <button v-else class="plain small state" :aria-expanded="open" @click="toggleDetails">
        <template v-if="mine">
          {{ $t('receipt.accepted') }}
          <span v-if="readCount"> · {{ $t('receipt.read') }} {{ readCount }}</span>
        </template>
        <template v-else>{{ $t(`receipt.${furthestState}`) }}</template>
      </button>
      <FileButton v-if="!m.held" :thing="{ kind: 'message', key: m.id }" :title="textOf(m)" />
    </footer>
    <ul v-if="open">
      <li v-for="r in receipts" :key="r.recipient">
        <b>{{ nameOrSite(r.recipient) }}</b> <span
          v-for="s in r.steps ?? []"
          :key="s.state"
        > {{ $t(`receipt.${s.state}`) }} {{ stamp(s.at) }} {{ userBeside(r.recipient, s.by) }}；</span>
      </li>
      <li v-if="!receipts.length" class="dim">{{ $t('messages.no_receipts') }}</li>
    </ul>
  </article>
</template>

<style scoped>
.msg {
  align-self: flex-start; max-width: 78%; flex: none; background: var(--raised); border-radius: .6rem;
  padding: .45rem .8rem;
}
.mine { align-self: flex-end; background: var(--on); }
.must { border: 2px solid var(--wait); } .urgent { border-left: .4rem solid var(--bad); }
img, video { display: block; max-width: min(22rem, 100%); max-height: 16rem; border-radius: .4rem; margin: .3rem 0; }
.state { color: var(--dim); padding: 0; } ul { margin: .3rem 0 0; padding-left: 1.1rem; font-size: .9rem; }
</style>
