<script setup lang="ts">
import { computed, onMounted, onUnmounted, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useNetwork } from '../network/store'
import { useRecord } from '../record/store'
import { useSession } from '../session/store'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { marks } from '../ui/level'
import Modal from '../ui/Modal.vue'
import { stamp } from '../ui/time'
import { toast } from '../ui/toast'
import { all, del, get, post, put } from '../wire/http'
import type { JoinCode, NetworkSite, Provision, SiteInfo, SiteName } from '../wire/types'
import CodeDialog from './CodeDialog.vue'
import PastedText from './PastedText.vue'
import SharedGroups from './SharedGroups.vue'

/** The sites directly below with what each lacks, the groups that all of them get, and the codes for fresh servers. */
const POLL_MS = 10000
const provisions: Provision[] = ['release', 'backup', 'spare_link', 'sos_taker']
const { t } = useI18n()
const [session, network, record] = [useSession(), useNetwork(), useRecord()]
const dialog = ref<'township' | 'node' | 'reply'>()
const [codes, codesFailed, division, reply] = [ref<JoinCode[]>([]), ref(false), ref(''), ref('')]
const replaced = ref<NetworkSite>()
const children = computed(() => network.tree?.sites.filter((s) => s.parent === session.site?.number))

async function load(): Promise<void> {
  try { codes.value = await all<JoinCode>('/join-codes'); codesFailed.value = false } catch { codesFailed.value = true }
}
onMounted(load)
const timer = setInterval(() => void load(), POLL_MS)
onUnmounted(() => clearInterval(timer))
onUnmounted(network.follow())

const purpose = (c: JoinCode): string =>
  (c.site ? `${c.name ?? ''} ${t('sites.number', { n: c.site })}` : `${t('townships.node')} ${c.name ?? ''}`).trim()
async function revoke(c: JoinCode): Promise<void> {
  if (!await ask(t('townships.revoke_sure', { name: purpose(c) }), t('townships.revoke'), true)) return
  await attempt(() => del(`/join-codes/${c.id}`))
  await load()
}
const setDivision = () => attempt(async () => {
  await put('/site/division', { code: division.value })
  session.site = await get<SiteInfo>('/site')
})
const takeReply = () => attempt(async () => {
  const site = await post<SiteName>('/join-codes/replies', { text: reply.value })
  toast(t('townships.enrolled', { name: site.name }))
  dialog.value = undefined
  reply.value = ''
  await load()
})
</script>

<template>
  <div class="col scroll" tabindex="0">
    <section class="panel col">
      <div class="row">
        <h2 class="grow">{{ $t('townships.below') }}</h2>
        <button class="primary" data-testid="township-add" @click="dialog = 'township'">{{ $t('townships.add') }}</button>
        <button data-testid="server-add" @click="dialog = 'node'">{{ $t('townships.add_node') }}</button>
        <button data-testid="reply-open" @click="dialog = 'reply'">{{ $t('townships.take_reply') }}</button>
      </div>
      <form v-if="!session.site?.code" class="row" @submit.prevent="setDivision">
        <span class="warn">{{ $t('townships.own_division_hint') }}</span>
        <input
          v-model="division" required maxlength="20" inputmode="numeric" :placeholder="$t('townships.own_division')"
          :aria-label="$t('townships.own_division')" data-testid="own-division"
        />
        <button data-testid="own-division-save">{{ $t('townships.save') }}</button>
      </form>
      <p v-if="network.failed || codesFailed" class="warn">{{ $t('health.failed') }}</p>
      <table v-if="children?.length">
        <thead>
          <tr>
            <th>{{ $t('townships.col.site') }}</th>
            <th v-for="p in provisions" :key="p">{{ $t(`townships.provision.${p}`) }}</th><td></td>
          </tr>
        </thead>
        <tbody>
          <tr v-for="s in children" :key="s.site" :data-testid="`township-${s.site}`" :data-lacks="s.lacks?.join(' ')">
            <td>
              <b>{{ s.name }}</b> <span class="num">{{ s.site }} · {{ s.code }}</span>
              <small v-if="s.stale" class="warn">{{ $t('network.stale', { at: stamp(s.reported ?? 0) }) }}</small>
            </td>
            <td v-for="p in provisions" :key="p">
              <b v-if="s.lacks?.includes(p)" class="warn">{{ marks.warn }} {{ $t(`townships.lacks.${p}`) }}</b>
              <span v-else-if="s.untold?.includes(p)" class="dim">{{ $t('townships.untold') }}</span>
              <span v-else-if="p !== 'release' && s.stale" class="dim">{{ $t('townships.unknown') }}</span>
              <span v-else-if="p !== 'release'" class="good">{{ marks.good }} {{ $t('townships.has') }}</span>
              <span v-if="p === 'release'" class="num release">{{ s.release?.split('+')[0] }}</span>
            </td>
            <td class="row-actions">
              <button v-if="s.code" class="small" data-testid="township-replace" @click="replaced = s">
                {{ $t('townships.replace') }}
              </button>
            </td>
          </tr>
        </tbody>
      </table>
      <p v-else-if="children" class="dim">{{ $t('townships.none') }}</p>
    </section>
    <section class="panel col">
      <h2>{{ $t('townships.share_all') }}</h2>
      <SharedGroups />
      <small class="dim">{{ $t('townships.share_all_hint') }}</small>
    </section>
    <section v-if="codes.length" class="panel col">
      <h2>{{ $t('townships.codes') }}</h2>
      <table>
        <thead><tr><th v-for="c in ['for', 'state', 'by', 'expires']" :key="c">{{ $t(`townships.col.${c}`) }}</th><td></td></tr></thead>
        <tbody>
          <tr v-for="c in codes" :key="c.id" :class="{ dim: c.state !== 'open' }" data-testid="code-row" :data-state="c.state">
            <td>{{ purpose(c) }}</td><td>{{ $t(`townships.state.${c.state}`) }}</td>
            <td>{{ c.by === 'operator' ? $t('audit.operator') : record.personOf(c.by) }}</td><td>{{ stamp(c.expires) }}</td>
            <td class="row-actions">
              <button v-if="c.state === 'open'" class="small" data-testid="code-revoke" @click="revoke(c)">{{ $t('townships.revoke') }}</button>
            </td>
          </tr>
        </tbody>
      </table>
    </section>
    <Modal v-if="dialog === 'reply'" :title="$t('townships.take_reply')" @close="dialog = undefined">
      <form class="form" @submit.prevent="takeReply">
        <p>{{ $t('townships.reply_hint') }}</p>
        <PastedText v-model="reply" :label="$t('townships.reply')" testid="reply-text" />
        <button class="primary" data-testid="reply-take">{{ $t('townships.take_reply') }}</button>
      </form>
    </Modal>
    <CodeDialog v-else-if="dialog" :township="dialog === 'township'" @made="load" @close="dialog = undefined" />
    <CodeDialog v-else-if="replaced" township :replaces="replaced" @made="load" @close="replaced = undefined" />
  </div>
</template>

<style scoped>
section { flex: none; } th { position: static; } td small { display: block; } b + .release { margin-left: var(--space-2); }
</style>
