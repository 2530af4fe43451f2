import type { Refusals } from './table'

/** Refusals about nodes, other sites, and the links between them. */
export const sites: Refusals = {
  'node_away node_unreachable node_broke_off': [
    '该节点没有应答，请检查它的电源和网络', 'That node doesn’t answer. Check its power and network',
  ],
  node_unknown: ['本站点没有这个节点', 'The site has no such node'],
  not_ready: ['本节点还没有就绪，请稍后再试', 'This node isn’t ready yet. Try again shortly'],
  not_leader: ['此事由本站点的另一个节点负责，请稍后再试', 'Another node of the site does this. Try again shortly'],
  not_known_here: [
    '本节点与其他节点断开，查不到此内容，请改连其他节点', 'This node is cut off, and doesn’t know it. Try another node',
  ],
  'outcome_unknown no_result': [
    '不能确定操作是否已生效。请先查看结果，再决定是否重试',
    'It isn’t known whether the action was carried out. Check before you try again',
  ],
  data_damaged: ['本节点的数据已损坏，请通知运维', 'This node’s data is damaged. Tell the operator'],
  'log_failed state_stopped': [
    '本节点不能写入记录，请运维检查磁盘和日志',
    'This node can’t write its record. Ask the operator to check its disk and log',
  ],
  disk_unknown: [
    '查不到服务器磁盘的剩余空间，请通知运维', 'The server can’t tell how much disk space is free. Tell the operator',
  ],
  handover_failed: [
    '没能把主节点的职责交给其他节点，请稍后再试', 'No other node could take over as the leader. Try again shortly',
  ],
  'outdated older_version': [
    '该节点的程序比站点旧，请先升级', 'That node’s program is older than its site. Upgrade it first',
  ],
  other_version: ['双方的程序版本不兼容，请先升级', 'The two programs’ versions don’t fit. Upgrade first'],
  version_lower: ['站点已是更高的版本，不能降低', 'The site is at a higher version already'],
  bad_address: [
    '地址格式不对：节点地址写作 主机:端口，调度台地址以 https:// 开头，媒体地址最多 8 个',
    'The address is malformed: a node’s is host:port, a console’s begins with https://, and media has at most 8',
  ],
  no_address: ['对方没有本机能连上的地址', 'There is no address that this machine reaches'],
  bad_card: ['站点名片读不出来，或被改动过，请重新获取', 'The site’s card is unreadable, or was altered. Get it again'],
  bad_node: ['节点的名称或证书请求无效', 'The node’s name or certificate request is invalid'],
  bad_ca: [
    'CA 证书是空的或超过 8 KB，请减少其中的名称', 'The CA’s certificate is empty or larger than 8 KB. Give fewer names',
  ],
  bad_wish: ['不能给节点指定这个角色', 'A node can’t be given this role'],
  node_removed: ['该节点已从站点移除', 'That node was removed from the site'],
  node_leaving: ['该节点正在移除', 'That node is being removed'],
  node_taken: [
    '站点已有这个名称或地址的节点。请另取一个，或先移除原节点',
    'A node of the site has this name or address. Choose another, or remove that node first',
  ],
  last_node: ['这是最后一个提供服务的节点，不能移除', 'This is the last node that serves, so it must stay'],
  too_many_nodes: ['一个站点最多 16 个节点', 'A site has at most 16 nodes'],
  other_key: [
    '同名节点加入时用的是另一把密钥，请先移除它', 'A node of this name joined with another key. Remove it first',
  ],
  other_node: ['这个地址上应答的是另一个节点', 'Another node answers at this address'],
  other_site: ['这属于另一个站点，请核对站点号', 'This belongs to another site. Check the site’s number'],
  own_site: ['这是本站点自己的节点', 'That is a node of this site'],
  other_ca: [
    '对方的证书不是登记时的机构签发的', 'The certificate isn’t from the authority that the site was enrolled with',
  ],
  'other_incarnation old_incarnation not_followed': [
    '对方的数据属于站点恢复前后的另一个分支，不予采用',
    'The data belongs to another incarnation of the site, from before or after a recovery',
  ],
  'bad_incarnation incarnation_unknown': [
    '没有这个恢复分支。可在服务器上运行 guantong site list 查看',
    'There is no such incarnation. guantong site list shows them',
  ],
  incarnation_fixed: ['只有恢复站点才会产生新的分支', 'Only a recovery makes a new incarnation'],
  no_rival: ['没有其他站点报告过这两个分支的冲突', 'No other site has reported a choice between these incarnations'],
  'bad_recovery recovery_unknown': [
    '没有这种恢复方式，或没有这次恢复的记录', 'There is no such kind of recovery, or no record of this one',
  ],
  site_unset: ['本站点还没有初始化', 'This site isn’t set up yet'],
  bad_site: ['站点号须为 1–1676', 'A site’s number is 1 to 1676'],
  site_number_fixed: ['站点号不能更改', 'A site’s number can’t change'],
  trial_over: ['正式站点不能改回试用站点', 'A site in real use can’t become a trial'],
  trim_too_far: ['最新的一条事件记录不能清除', 'The latest event can’t be removed'],
  'site_unknown peer_unknown': [
    '该站点没有在本站点登记，或已断开关系。请用邀请重新登记',
    'That site isn’t enrolled here, or was cut out. Enrol it with an invitation',
  ],
  peer_key_fixed: [
    '该站点登记时用的是另一把密钥，请先断开关系', 'That site is enrolled with another key. Cut it out first',
  ],
  too_many_peers: [
    '登记的站点过多：最多 512 个，超过 256 个后只能凭邀请加入',
    'Too many sites: at most 512, and beyond 256 only by invitation',
  ],
  bad_parent: [
    '该站点不能作为上级：须凭邀请加入，且层级不超过 8 级',
    'That site can’t be the one above. It takes an invitation, and a tree has at most 8 levels',
  ],
  parent_loop: ['该站点已把本站点设为上级，不能互为上级', 'That site has this one above it already'],
  join_failed: [
    '没能加入对方站点，请核对邀请和网络后重试',
    'Joining the other site failed. Check the invitation and the network, and try again',
  ],
  not_above: ['该站点不是本站点的上级', 'That site isn’t above this one'],
  not_below: ['该站点或人员不属于本站点的下级', 'That site or person isn’t below this site'],
  token_known: ['这个邀请码或令牌已经用过，请生成新的', 'This code or token was used before. Make a new one'],
  token_other_site: ['这个邀请是给另一个站点的', 'This invitation is for another site'],
  too_many_tokens: [
    '近期生成的邀请或令牌过多，请过些天再试', 'Too many invitations or tokens were made lately. Try again in some days',
  ],
  foreign_definition: [
    '它属于其他站点，只能由所属站点修改或共享', 'It belongs to another site, which alone changes or shares it',
  ],
  'not_its_own not_its_home letter_voucher': [
    '对方站点或终端无权代表这个号码或站点', 'The other site or terminal may not speak for this number or site',
  ],
  too_many_units: ['该站点代为登记的人员过多', 'That site has spoken for too many people of other sites'],
  'bad_forwarding bad_letters bad_progress': [
    '一次转发的站间数据是空的，或条数过多', 'A batch of letters between sites is empty or too large',
  ],
  bad_refusal: ['对方站点的拒收通知没有说明拒收的是什么', 'The other site’s refusal doesn’t name what it refuses'],
  'letter_unknown op_unknown': ['这条站间数据已不在发送队列中', 'That letter is no longer in the queue'],
  closed: ['本节点正在停机，请稍后重试', 'This node is stopping. Try again shortly'],
  disk_full: ['U 盘空间不足，没有写入', 'The stick is full, so nothing was written'],
  link_ended: ['链路已断开', 'The link has ended'],
  no_echo: ['对方站点没有应答链路测试', 'The other site didn’t answer the probe'],
  record_took_it_not: [
    '本站点暂时存不下全部内容，请稍后再试', 'The site has no room for all of it now. Try again later',
  ],
  'bad_courier courier_unknown': ['这不是本版本能读取的摆渡文件', 'This is no courier file that this release reads'],
  'courier_cut_short courier_damaged': [
    '摆渡文件不完整或已损坏，损坏处之前的内容已收下',
    'The courier file is cut short or damaged. What came before that was taken',
  ],
  courier_forged: ['摆渡文件的签名与其注明的站点不符', 'The courier file wasn’t signed by the site that it names'],
  courier_sealed: ['摆渡文件不是发给本站点的，无法解密', 'The courier file can’t be opened with this site’s key'],
  not_fetched: [
    '摆渡目录里积压的文件过多，请先取走', 'Too many files wait in the courier’s folder. Take them away first',
  ],
  'bad_letter letter_malformed content_malformed frame_malformed text_invalid text_malformed': [
    '其他站点发来的数据已损坏或格式不对', 'Data from another site is damaged or malformed',
  ],
  'letter_forged frame_forged security_forged': [
    '站间数据的签名不符，可能被改动过', 'The signature on data between sites doesn’t match. It may have been altered',
  ],
  'letter_algorithm text_version': [
    '对方站点用了本版本不认识的算法，请升级本站点',
    'The other site uses an algorithm that this release doesn’t know. Upgrade this site',
  ],
  'frame_not_ours frame_replayed': [
    '这条站间数据已收过，或不是发给本站点的', 'This frame came before, or isn’t for this site',
  ],
  'letter_too_large frame_too_large text_too_large bundle_too_large tcpcl_too_large link_message post_frame': [
    '内容是空的，或超过这条链路能传送的大小', 'It is empty, or larger than this link carries',
  ],
  'bundle_block_twice bundle_crc bundle_fragment bundle_malformed bundle_negative bundle_trailing bundle_truncated': [
    'DTN 数据包已损坏，或不符合 RFC 9171', 'A DTN bundle is damaged, or doesn’t follow RFC 9171',
  ],
  'bundle_unknown udpcl_version_6': ['对方发来的不是第 7 版 DTN 数据包', 'The peer’s bundle isn’t of version 7'],
  'bundle_unencodable endpoint_local endpoint_scheme': [
    'DTN 数据包的地址或内容不受支持', 'A DTN bundle’s endpoint or content isn’t supported',
  ],
  'fragment_overlap fragment_too_small fragments_full': [
    'DTN 数据包的分片冲突、过小或过多', 'A DTN bundle’s fragments conflict, or are too small or too many',
  ],
  'security_conflict security_key security_malformed security_order': [
    'DTN 数据包的安全块或密钥不符合 RFC 9172', 'A DTN bundle’s security block or key doesn’t follow RFC 9172',
  ],
  security_missing: [
    'DTN 数据包没有按设置签名或加密', 'A DTN bundle isn’t signed or encrypted as its peer’s settings require',
  ],
  'tcpcl_certificate tcpcl_node': [
    'DTN 对端的证书或节点名与配置不符', 'The DTN peer’s certificate or node ID isn’t the configured one',
  ],
  'tcpcl_magic tcpcl_malformed tcpcl_type udpcl_malformed udpcl_unknown': [
    '对端发来的不是有效的 DTN 协议数据，请核对地址和端口',
    'The peer doesn’t speak the DTN protocol properly. Check its address and port',
  ],
  udpcl_dtls: [
    '本站点的 DTN 链路不支持 DTLS，请在对端关闭', 'This site’s DTN link has no DTLS. Turn it off at the peer',
  ],
}
