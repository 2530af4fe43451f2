<script setup lang="ts">
import { computed, onUnmounted, reactive, ref, watch } from 'vue'
import { useI18n } from 'vue-i18n'
import { useSession } from '../../session/store'
import { ask } from '../../ui/ask'
import { attempt, explain } from '../../ui/fault'
import Icon from '../../ui/Icon.vue'
import { saveTable } from '../../ui/table'
import { stamp } from '../../ui/time'
import { all, post } from '../../wire/http'
import type { Num, PersonalCode, PhoneInvitation } from '../../wire/types'
import FirstVisit from './FirstVisit.vue'
import QrCode from './QrCode.vue'
import ShareKeys from './ShareKeys.vue'

/** An invitation's personal codes: as slips to cut apart, as a table of links, or as texts. */
const props = defineProps<{ invitation: PhoneInvitation }>()
const emit = defineEmits<{ back: [] }>()
const { t } = useI18n()
const session = useSession()
const path = `/phones/invitations/${props.invitation.id}`
const rows = ref<PersonalCode[]>([])
const page = ref(0)
/** For each person who was tried: why their text failed, or '' if a gateway has taken it. */
const texts = reactive(new Map<Num, string>())
const address = computed(() => props.invitation.pages?.[page.value])
const linkOf = (r: PersonalCode) => (r.code && address.value ? `${address.value}#${r.code}` : '')
const untexted = computed(() => rows.value.filter((r) => r.code && texts.get(r.unit) !== ''))
const refusalOf = (r: PersonalCode) => (r.refusal ? t(`invite.no_code.${r.refusal}`) : '')
const troubleOf = (r: PersonalCode) => (r.refusal === 'invitation_taken' ? '' : refusalOf(r) || texts.get(r.unit))
const troubled = computed(() => rows.value.filter(troubleOf))
const taken = computed(() => [...texts.values()].filter((failure) => !failure).length)
watch([() => props.invitation.used, () => props.invitation.revoked],
  () => attempt(async () => { rows.value = await all<PersonalCode>(`${path}/codes`) }), { immediate: true })

let closed = false
onUnmounted(() => { closed = true })
async function text(list: PersonalCode[]) {
  if (list.length > 1 && !await ask(t('invite.text_sure', { n: list.length }), t('invite.text'))) return
  for (const { unit } of list) {
    if (closed) return
    texts.set(unit, await post(`${path}/texts`, { unit, page: page.value }).then(() => '', explain))
  }
}
const download = () => saveTable(props.invitation.team ?? '', [
  [t('people.name'), t('people.org'), t('invite.link')],
  ...rows.value.map((r) => [r.name, r.org ?? '', linkOf(r) || refusalOf(r)]),
])
const print = () => window.print()
</script>

<template>
  <div class="col noprint">
    <div class="row">
      <b>{{ invitation.team }}</b>
      <span class="grow">{{ $t('invite.used', { n: invitation.used, of: invitation.uses, end: stamp(invitation.ends) }) }}</span>
      <button class="primary" @click="print"><Icon name="print" /> {{ $t('ui.print') }}</button>
      <button data-testid="codes-table" @click="download">{{ $t('invite.table') }}</button>
      <button :disabled="!untexted.length" data-testid="codes-text" @click="attempt(() => text(untexted))">
        {{ $t('invite.text') }}（{{ untexted.length }}）
      </button>
      <button @click="emit('back')">{{ $t('invite.another') }}</button>
    </div>
    <p v-if="invitation.local" class="bad" role="alert"><Icon name="warn" /> {{ $t('invite.local') }}</p>
    <label v-if="(invitation.pages?.length ?? 0) > 1" class="field"><span>{{ $t('invite.address') }}</span>
      <select v-model="page"><option v-for="(p, i) in invitation.pages" :key="p" :value="i">{{ p }}</option></select></label>
    <p v-if="texts.size" role="status" data-testid="codes-texted">{{ $t('invite.texted', { n: taken }) }}</p>
    <ul v-if="troubled.length" class="bad scroll" data-testid="codes-trouble">
      <li v-for="r in troubled" :key="r.unit">{{ r.name || r.unit }}：{{ troubleOf(r) }}</li>
    </ul>
  </div>
  <FirstVisit v-if="address && invitation.trust" :trust="invitation.trust" :link="address" />
  <div class="slips scroll">
    <article v-for="r in rows.filter(linkOf)" :key="r.unit" :data-testid="`code-${r.unit}`">
      <QrCode :text="linkOf(r)" :label="$t('invite.code_of', { whom: r.name })" />
      <div>
        <h3>{{ r.name }}</h3>
        <small>{{ session.site?.name }} · {{ r.org }}</small>
        <small>{{ $t('invite.own', { end: stamp(invitation.ends) }) }} {{ $t('invite.browser') }}</small>
        <code>{{ linkOf(r) }}</code>
        <span class="row noprint">
          <ShareKeys :link="linkOf(r)" :whom="r.name" small />
          <button class="small" @click="attempt(() => text([r]))">{{ $t('invite.text') }}</button>
        </span>
      </div>
    </article>
  </div>
</template>

<style scoped>
.slips { max-height: 24rem; } ul { max-height: 7rem; margin: 0; } p, h3 { margin: 0; } small { display: block; }
article {
  display: grid; grid-template-columns: 8rem 1fr; gap: 1rem; align-items: center; padding: .6rem 0;
  border-bottom: 1px dashed var(--line); break-inside: avoid;
}
code { overflow-wrap: anywhere; }
@media print { .slips { max-height: none; } }
</style>
