<script setup lang="ts">
import { computed, onMounted, reactive, ref } from 'vue'
import { useI18n } from 'vue-i18n'
import { useRecord } from '../record/store'
import DateField from '../ui/DateField.vue'
import { ask } from '../ui/ask'
import { attempt } from '../ui/fault'
import { fromField, now, stamp } from '../ui/time'
import { toast } from '../ui/toast'
import { all, del, post } from '../wire/http'
import type { SituationLink, SituationLinkReply } from '../wire/types'

/** Creates, lists and revokes the links for situation screens. */
const { t } = useI18n()
const record = useRecord()
const links = ref<SituationLink[]>([])
const name = ref('')
const until = ref('')
const options = ['places', 'pictures'] as const
const allowed = reactive({ places: true, pictures: true })
const fresh = ref<{ name: string; url: string }>()
const load = () => attempt(async () => { links.value = await all<SituationLink>('/situation/links') })
onMounted(load)

const ended = (l: SituationLink) => !!l.revoked || (!!l.expires && l.expires <= now.value)
const state = (l: SituationLink) =>
  (l.revoked ? t('situation.revoked', { by: record.personOf(l.revoked_by), at: stamp(l.revoked) }) : t(ended(l) ? 'situation.expired' : 'situation.valid'))
const shows = (l: SituationLink) =>
  ['situation', ...options.filter((o) => l[o])].map((part) => t(`screen_link.${part}`)).join(' · ')
const expiresAt = computed(() => (until.value ? fromField(until.value) : undefined))

async function create() {
  const sent = name.value
  await attempt(async () => {
    const made = await post<SituationLinkReply>('/situation/links', {
      name: name.value.trim(), ...allowed, ...(expiresAt.value ? { expires: expiresAt.value } : {}),
    })
    fresh.value = { name: made.link.name, url: `${location.origin}/situation.html#${made.secret}` }
    if (name.value === sent) name.value = until.value = ''
  })
  await load()
}
async function copy(e: MouseEvent) {
  const shown = (e.currentTarget as HTMLElement).parentElement?.querySelector('input')
  shown?.select() // without clipboard access the user can copy by keyboard
  if (navigator.clipboard && await attempt(() => navigator.clipboard.writeText(fresh.value!.url))) toast(t('situation.copied'))
}
async function revoke(l: SituationLink) {
  if (!(await ask(t('situation.revoke_sure', { name: l.name }), t('situation.revoke'), true))) return
  if (await attempt(() => del(`/situation/links/${l.id}`)) && fresh.value?.name === l.name) fresh.value = undefined
  await load()
}
</script>

<template>
  <div class="panel col grow body">
    <p class="dim">{{ $t('situation.links_hint') }}</p>
    <form class="row" @submit.prevent="create">
      <label class="field">
        <span>{{ $t('situation.name') }}</span>
        <input v-model="name" required maxlength="60" :placeholder="$t('situation.name_hint')" data-testid="link-name" />
      </label>
      <label class="field">
        <span>{{ $t('situation.until') }}</span>
        <DateField v-model="until" data-testid="link-until" />
      </label>
      <label v-for="o in options" :key="o" class="row">
        <input v-model="allowed[o]" type="checkbox" :data-testid="`link-${o}`" />{{ $t(`screen_link.${o}`) }}
      </label>
      <button class="primary" :disabled="!name.trim()" data-testid="link-create">{{ $t('situation.create') }}</button>
    </form>
    <div v-if="fresh" class="row fresh" role="status">
      <b>{{ $t('situation.fresh', { name: fresh.name }) }}</b>
      <input class="grow" readonly :value="fresh.url" :aria-label="$t('situation.fresh', { name: fresh.name })" data-testid="link-url" />
      <button @click="copy">{{ $t('situation.copy') }}</button>
      <a :href="fresh.url" target="_blank" rel="noopener noreferrer">{{ $t('situation.open') }}</a>
    </div>
    <div class="scroll"><table>
      <thead>
        <tr>
          <th>{{ $t('situation.name') }}</th><th>{{ $t('situation.by') }}</th><th>{{ $t('situation.end') }}</th>
          <th>{{ $t('screen_link.shows') }}</th><th>{{ $t('situation.state') }}</th>
          <th><span class="sr">{{ $t('equipment.actions') }}</span></th>
        </tr>
      </thead>
      <tbody><tr v-for="l in links" :key="l.id" :class="{ dim: ended(l) }" :data-testid="`link-${l.id}`">
        <td>{{ l.name }}</td><td>{{ record.personOf(l.by) }} {{ stamp(l.at) }}</td><td>{{ l.expires
          ? stamp(l.expires)
          : $t('situation.forever') }}</td><td>{{ shows(l) }}</td><td>{{ state(l) }}</td>
        <td class="row-actions"><button v-if="!ended(l)" class="small" @click="revoke(l)">{{ $t('situation.revoke') }}</button></td>
      </tr></tbody></table><p v-if="!links.length" class="empty">{{ $t('situation.none') }}</p></div>
  </div>
</template>

<style scoped>
.body { min-height: 0; }
form { align-items: flex-end; gap: var(--space-3); } label.row { min-height: 2.3rem; }
.fresh { background: var(--talk-bg); padding: .6rem; border-radius: .4rem; }
</style>
