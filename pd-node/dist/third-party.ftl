pd-toolkit includes the libraries below, unmodified, in lib/pd-toolkit. The license and notice files
that a library provides are in the META-INF directory of its jar. A packaged Java runtime has its own
in lib/pd-toolkit/runtime/legal.

For the other libraries, the file LICENSE has the text of the Apache License 2.0, and the directory
"licenses" has the other texts with their copyright notices.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.name!library.artifactId} (${library.groupId}:${library.artifactId}:${library.version})
<#list library.licenses as license>
  License: ${license.name}<#if license.url??>, ${license.url}</#if>
</#list>
</#list>
